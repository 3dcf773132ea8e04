"""Gets a request to a node and its answer back. All of it runs on one event loop.

A feature hands an `Rpc` to the `Caller`. That takes room in `InFlight`, and makes attempts as long as `Attempts`
allows. For each, `Cluster` chooses a `Node`, whose `Channel` sends the request in a `Pipeline` or a `Stream` of its
own, over an HTTP/2 `Connection`. Below the caller a `Failure` is a value that is returned, not an exception.
"""
