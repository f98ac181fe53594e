"""The peer of `dev/bench rewards`: TRL's GRPOTrainer with LoRA, and 16 answers in a step.

Usage: trl_grpo.py MODEL TRAIN.jsonl OUT ANSWERS ANSWER_TOKENS MODE

MODE is a precision, the answers in one backward pass and perhaps a seed, such as float32-8 or
float32-8-2. OUT gets the adapter, and curve.json with the reward of each step.
"""

import json
import sys
import time
from pathlib import Path
from typing import Any

from datasets import Dataset
from peft import LoraConfig
from transformers import TrainerCallback
from trl import GRPOConfig, GRPOTrainer

STEP = 16


class Clock(TrainerCallback):
    def on_train_begin(self, *_: Any, **__: Any) -> None:
        self.start = time.monotonic()
        self.seconds: list[float] = []

    def on_step_end(self, *_: Any, **__: Any) -> None:
        self.seconds.append(time.monotonic() - self.start)


def exact(completions: list[Any], answer: list[str], **_: Any) -> list[float]:
    return [float(own[-1]["content"].strip() == right) for own, right in zip(completions, answer)]


def main(model: str, data: str, out: str, answers: str, tokens: str, mode: str) -> None:
    problems = [json.loads(line) for line in Path(data).read_text(encoding="utf-8").splitlines()]
    precision, at_once, seed, *_ = *mode.split("-"), "1"
    settings = GRPOConfig(
        output_dir=out, max_steps=int(answers) // STEP, num_generations=8, seed=int(seed),
        per_device_train_batch_size=int(at_once), gradient_accumulation_steps=STEP // int(at_once),
        max_completion_length=int(tokens), learning_rate=1e-4, lr_scheduler_type="constant",
        optim="adamw_torch_fused", gradient_checkpointing=False, use_cpu=True, bf16=False,
        model_init_kwargs={"dtype": precision, "attn_implementation": "sdpa"},
        logging_steps=1, save_strategy="no", report_to="none", disable_tqdm=True)
    settings.pad_to_multiple_of = None
    adapters = LoraConfig(r=16, lora_alpha=64, target_modules="all-linear", task_type="CAUSAL_LM")
    clock = Clock()
    trainer = GRPOTrainer(
        model, exact, args=settings, train_dataset=Dataset.from_list(problems),
        peft_config=adapters, callbacks=[clock])
    trainer.train()
    trainer.save_model(out)
    rewards = [entry["reward"] for entry in trainer.state.log_history if "reward" in entry]
    curve = {"times": clock.seconds, "rewards": rewards}
    Path(out, "curve.json").write_text(json.dumps(curve), encoding="utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])
