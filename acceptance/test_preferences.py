"""DPO through the launcher, step by step beside TRL."""

from __future__ import annotations

import json
from pathlib import Path

import datasets
import peft
import pytest
import torch
import transformers
import trl

import samples
from launcher import Estafette, settings
from runs import RunFolder

STEPS = 4
RATE = 2e-3
BETA = 0.2
TEMPLATE = (
    "{{ bos_token }}{% for m in messages %}{{ m.role }}:\n{{ m.content }}{{ eos_token }}"
    "{% endfor %}{% if add_generation_prompt %}assistant:\n{% endif %}"
)


def test_first_steps_equal_those_of_trl(estafette: Estafette, tmp_path: Path) -> None:
    base = samples.save_model(tmp_path / "base")
    tokenizer = transformers.AutoTokenizer.from_pretrained(base)
    tokenizer.chat_template = TEMPLATE
    tokenizer.save_pretrained(base)
    # Both begin with the same adapter. It is not zero, so it is part of the reference.
    model = peft.get_peft_model(
        transformers.AutoModelForCausalLM.from_pretrained(base, dtype=torch.float32),
        peft.LoraConfig(r=4, lora_alpha=8, target_modules="all-linear", init_lora_weights=False),
    )
    model.save_pretrained(str(tmp_path / "adapter"))

    texts = samples.stories(10)
    rows = [
        {
            "prompt": [{"role": "user", "content": f"Tell story {i}."}],
            "chosen": [{"role": "assistant", "content": texts[i][:20 + 9 * i]}],
            "rejected": [{"role": "assistant", "content": texts[5 + i][:60 - 7 * i]}],
        }
        for i in range(5)
    ]
    for name in ("train.jsonl", "validation.jsonl"):
        (tmp_path / name).write_text("".join(json.dumps(row) + "\n" for row in rows))

    # Every step takes all pairs, so their order does not matter. Ours packs them.
    run = RunFolder(tmp_path / "run")
    keys: dict[str, object] = {
        "model.lora.rank": 4, "model.batch": len(rows), "model.context": 128, "loss.beta": BETA,
        "inner.rate": RATE, "inner.beta1": 0.9, "inner.beta2": 0.999, "inner.weight-decay": 0,
        "schedule.warmup": 0, "schedule.floor": 1, "compute.precision": "float32",
        "local-steps.count": 1, "local-steps.schedule": "fixed", "exchange.codec": "none",
        "exchange.overlap": "false", "evaluation.sample": 0,
    }
    command = estafette.start(
        "train", "--model", tmp_path / "adapter", "--data", tmp_path / "train.jsonl",
        "--validation", tmp_path / "validation.jsonl", "--epochs", STEPS, "--workers", 1,
        "--processes", "--out", run.path, *settings(keys),
    )

    trainer = trl.DPOTrainer(
        model,
        args=trl.DPOConfig(
            str(tmp_path / "trl"), per_device_train_batch_size=len(rows), max_steps=STEPS,
            beta=BETA, learning_rate=RATE, lr_scheduler_type="constant", logging_steps=1,
            use_cpu=True, bf16=False, save_strategy="no", report_to="none",
        ),
        train_dataset=datasets.Dataset.from_list(rows),
        processing_class=tokenizer,
    )
    trainer.train()
    expected = [line["loss"] for line in trainer.state.log_history if "loss" in line]
    after = trainer.evaluate(datasets.Dataset.from_list(rows))
    assert expected[-1] < expected[0] - 0.2

    assert "because the data is preferences" in command.wait().screen
    assert [push["loss"] for push in run.pushes()] == pytest.approx(expected, abs=1e-4)
    assert run.summary()["validation_loss"] == pytest.approx(after["eval_loss"], abs=1e-4)
    assert run.summary()["validation_accuracy"] == after["eval_rewards/accuracies"]
