"""The peer of `dev/bench finetune` and `engine`: one epoch of TRL's SFTTrainer with LoRA.

Usage: trl_finetune.py MODEL TRAIN.jsonl OUT MODE

MODE is float32, autocast, bfloat16, packed, packed-float32 or unpadded-float32. "packed" has
bfloat16 weights too, and fills sequences of 512 tokens with chats. "unpadded" does not round a
batch's length up to a multiple of 128, as TRL otherwise does.
"""

import json
import sys
from pathlib import Path

import torch
from datasets import Dataset
from peft import LoraConfig
from trl import SFTConfig, SFTTrainer


def main(model: str, data: str, out: str, mode: str) -> None:
    lines = Path(data).read_text(encoding="utf-8").splitlines()
    chats = [json.loads(line)["messages"] for line in lines]
    # Stock templates don't mark the assistant's tokens, so TRL needs the answer apart.
    records = [{"prompt": chat[:-1], "completion": chat[-1:]} for chat in chats]
    # Small batches waste little on padding, and there is memory enough to keep the activations.
    # A step has about 1,000 tokens in every mode.
    packed = mode.startswith("packed")
    dtype = torch.float32 if mode.endswith(("float32", "autocast")) else torch.bfloat16
    settings = SFTConfig(
        output_dir=out, num_train_epochs=1, learning_rate=1e-3, optim="adamw_torch_fused",
        per_device_train_batch_size=1 if packed else 2,
        gradient_accumulation_steps=2 if packed else 4,
        packing=packed, max_length=512 if packed else 1024,
        gradient_checkpointing=False, use_cpu=True, bf16=mode == "autocast",
        model_init_kwargs={"dtype": dtype, "attn_implementation": "sdpa"},
        save_strategy="no", report_to="none", disable_tqdm=True)
    if mode.startswith("unpadded"):
        settings.pad_to_multiple_of = None
    adapters = LoraConfig(r=16, lora_alpha=32, target_modules="all-linear", task_type="CAUSAL_LM")
    trainer = SFTTrainer(
        model, args=settings, train_dataset=Dataset.from_list(records), peft_config=adapters)
    trainer.train()
    trainer.save_model(out)


if __name__ == "__main__":
    main(*sys.argv[1:])
