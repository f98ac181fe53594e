"""The pretrained models that tests fine-tune."""

from __future__ import annotations

import shutil
from dataclasses import dataclass
from pathlib import Path

from launcher import Estafette
from samples import STORIES

#: The real model, which is downloaded by name.
NAME = "HuggingFaceTB/SmolLM2-135M-Instruct"


@dataclass(frozen=True)
class Pretrained:
    """The real model, or stories260K, which is trained as well but 500 times smaller."""

    real: bool

    @property
    def path(self) -> Path:
        """What transformers loads."""
        return Path(NAME) if self.real else STORIES

    def on(self, machine: Estafette) -> str:
        """The value of --model on a machine. No other machine has the model under that name."""
        if self.real:
            return NAME
        shutil.copytree(STORIES, machine.folder / "base")
        return "base"
