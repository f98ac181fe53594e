"""The error for a script with which a run cannot be right."""


class Refusal(RuntimeError):
    """Another process would do no better, so the one that raises this is not replaced."""
