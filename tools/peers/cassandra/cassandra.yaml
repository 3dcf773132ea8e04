# One node. Names after a dollar sign are filled in at the start. Other settings have the defaults of Cassandra 5.0.
cluster_name: bench
partitioner: org.apache.cassandra.dht.Murmur3Partitioner
endpoint_snitch: SimpleSnitch
# Each of the three nodes is a replica of every key. With fixed tokens they can start together.
num_tokens: 1
initial_token: "$token"
auto_bootstrap: false
seed_provider:
  - class_name: org.apache.cassandra.locator.SimpleSeedProvider
    parameters:
      - seeds: "$seeds"
listen_address: 127.0.0.1
rpc_address: 127.0.0.1
storage_port: $storage_port
native_transport_port: $native_port
$commit_log
# A slow moment is a slow answer, not an error.
read_request_timeout: 10s
write_request_timeout: 10s
