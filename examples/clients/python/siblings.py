"""Makes siblings, resolves them, and reads the details of an error: siblings.py ENDPOINT"""
import sys

import grpc
from google.rpc import error_details_pb2
from grpc_status import rpc_status

from dotkv.replication.v1 import replication_pb2 as dotkv
from dotkv.replication.v1 import replication_pb2_grpc

node = replication_pb2_grpc.ReplicationServiceStub(grpc.insecure_channel(sys.argv[1]))
put = node.Put(dotkv.PutRequest(key="cart:py", value="milk"), timeout=5)

# Two writes with the same context are concurrent: both values stay.
for value in ("milk, bread", "milk, eggs"):
    node.Put(dotkv.PutRequest(key="cart:py", value=value, context=put.context), timeout=5)
got = node.Get(dotkv.GetRequest(key="cart:py"), timeout=5)
assert {value.value for value in got.values} == {"milk, bread", "milk, eggs"}

# A put with the context of both values replaces them.
node.Put(dotkv.PutRequest(key="cart:py", value="milk, bread, eggs", context=got.context), timeout=5)
assert len(node.Get(dotkv.GetRequest(key="cart:py"), timeout=5).values) == 1

try:
    node.Put(dotkv.PutRequest(value="no key"), timeout=5)
except grpc.RpcError as error:
    # None if the client's own deadline expired or the connection broke: the outcome is then unknown.
    status = rpc_status.from_call(error)
    for detail in status.details if status else []:
        info, outcome = error_details_pb2.ErrorInfo(), dotkv.WriteOutcome()
        if detail.Unpack(info):
            print(info.reason)  # INVALID_REQUEST
        elif detail.Unpack(outcome):
            print(dotkv.Outcome.Name(outcome.outcome))  # NOT_APPLIED
