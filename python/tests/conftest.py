"""Spares each process of a data loader the seconds that it takes to import torch."""

import multiprocessing

if "forkserver" in multiprocessing.get_all_start_methods():
    multiprocessing.set_forkserver_preload(["torch"])
