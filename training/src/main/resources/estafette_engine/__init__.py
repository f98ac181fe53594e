"""Estafette's PyTorch engine, which a node starts for its workers.

It reads no file and no network. The node sends it a model's configuration, weights and batches,
and `server` says what it can be asked. Both ends come from one release, so nothing here is API.
"""
