"""What a failed call raises. The class says whether anything was changed."""


class DotKvError(Exception):
    """A call has failed, after all the retries that could help."""

    def __init__(self, message: str, reason: str = "", endpoint: str = "", request_id: str = "") -> None:
        super().__init__(message)
        self.reason = reason
        """One of docs/reference/errors.md, or the name of a gRPC status if no node has given one."""
        self.endpoint = endpoint
        """The node at which the call has failed; empty if it has reached none."""
        self.request_id = request_id
        """Of a write: a retry with it is the same write."""


class NotAppliedError(DotKvError):
    """The call has changed nothing, and never will. It is safe to repeat."""


class RefusedError(NotAppliedError):
    """The call is wrong or not allowed. It is useless to repeat."""


class UnknownOutcomeError(DotKvError):
    """The write may have been applied, or may be later, even after its timeout and after later writes.

    A repetition with its `request_id` settles it, and a read does not. For an ordinary key, add `retry=True`.
    """


class LockHeldError(NotAppliedError):
    """Others have held the lock for all of the wait."""


class LockLostError(DotKvError):
    """The lease of a lock may have ended, so another can hold the lock."""
