import random
import time
import uuid

import grpc

from dotkv.replication.v1 import replication_pb2_grpc

# Errors after which a retry through another node may succeed. All others are final.
RETRIED = {
    grpc.StatusCode.UNAVAILABLE,
    grpc.StatusCode.DEADLINE_EXCEEDED,
    grpc.StatusCode.ABORTED,
    grpc.StatusCode.RESOURCE_EXHAUSTED,
}
OPTIONS = [
    # Detects a dead machine within 15 s. A node accepts one ping per second.
    ("grpc.keepalive_time_ms", 10_000),
    ("grpc.keepalive_timeout_ms", 5_000),
    # Reconnects within a second to a node that was down.
    ("grpc.max_reconnect_backoff_ms", 1_000),
]


class Client:
    """Calls one of several nodes, and the next one after a failure. Threads may share it."""

    def __init__(self, endpoints, timeout=20.0, try_timeout=2.0):
        channels = [grpc.insecure_channel(endpoint, options=OPTIONS) for endpoint in endpoints]
        self._stubs = [replication_pb2_grpc.ReplicationServiceStub(channel) for channel in channels]
        self._timeout, self._try_timeout = timeout, try_timeout
        self._current = 0
        self.retries = 0

    def write(self, method, request):
        """Put, Delete or Update. All attempts have one request id, so they are one write."""
        request.request_id = request.request_id or str(uuid.uuid4())
        return self.read(method, request)

    def read(self, method, request):
        """Get, Read or Scan."""
        end = time.monotonic() + self._timeout
        pause = 0.05
        while True:
            node = self._current
            call = getattr(self._stubs[node], method)
            try:
                return call(request, timeout=min(self._try_timeout, end - time.monotonic()))
            except grpc.RpcError as error:
                if error.code() not in RETRIED or time.monotonic() + pause >= end:
                    raise
            self._current = (node + 1) % len(self._stubs)
            self.retries += 1
            time.sleep(random.uniform(0, pause))
            pause = min(2 * pause, 1.0)
