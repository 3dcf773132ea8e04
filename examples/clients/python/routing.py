"""Sends each request to a node that holds the key, which saves a network hop."""

import sys

import grpc
import mmh3

from dotkv.cluster.v1 import cluster_pb2, cluster_pb2_grpc
from dotkv.replication.v1 import replication_pb2 as dotkv
from dotkv.replication.v1 import replication_pb2_grpc


def partition_of(key, partitions):
    """The top bits of the first half of the MurmurHash3 of the key (128 bits, x64, seed 0)."""
    first_half = mmh3.hash64(key, seed=0, signed=False)[0]
    return first_half * partitions >> 64


class Router:
    """Knows the layout, and fetches it again when an answer names a newer version."""

    def __init__(self, endpoint):
        self.channels = {}
        self.refresh(self.channel(endpoint))

    def channel(self, address):
        return self.channels.setdefault(address, grpc.insecure_channel(address))

    def refresh(self, channel):
        cluster = cluster_pb2_grpc.ClusterServiceStub(channel)
        members = cluster.GetCluster(cluster_pb2.GetClusterRequest(), timeout=5).members
        layout = cluster.GetLayout(cluster_pb2.GetLayoutRequest(), timeout=5)
        self.version = layout.version
        self.nodes = [list(partition.nodes) for partition in layout.partitions]
        self.addresses = {member.node: member.addresses.replication for member in members}

    def call(self, method, request, timeout=5):
        """Calls the preferred node of the key. A production client tries the others after a failure."""
        node = self.nodes[partition_of(request.key.encode(), len(self.nodes))][0]
        channel = self.channel(self.addresses[node])
        stub = replication_pb2_grpc.ReplicationServiceStub(channel)
        response, call = getattr(stub, method).with_call(request, timeout=timeout)
        if int(dict(call.trailing_metadata())["dotkv-layout-version"]) > self.version:
            self.refresh(channel)
        return response


if __name__ == "__main__":
    endpoint, vectors = sys.argv[1:]
    with open(vectors, encoding="utf-8") as lines:
        for key, partitions, partition in (line.split("\t") for line in lines if not line.startswith("#")):
            assert partition_of(key.encode(), int(partitions)) == int(partition), key
    router = Router(endpoint)
    for number in range(100):
        router.call("Put", dotkv.PutRequest(key=f"routed:{number}", value=str(number)))
    for number in range(100):
        got = router.call("Get", dotkv.GetRequest(key=f"routed:{number}"))
        assert got.values[0].value == str(number)
    print("100 keys were written and read through the nodes that hold them.")
