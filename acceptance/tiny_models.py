"""Tiny random models of today's families, saved by transformers as the real ones are.

Usage: tiny_models.py DIR [NAME...]

Widths are multiples of 32, so that every matrix can be rounded to q8_0 or q4_0.
"""

from __future__ import annotations

import sys
from pathlib import Path
from typing import Any

import tokenizers
import torch
import transformers

from samples import stories

#: Tokens that a sliding window holds. Tests exceed it.
WINDOW = 8
VOCABULARY = 416

_PAD, _START, _END = "<|endoftext|>", "<|im_start|>", "<|im_end|>"
_TEMPLATE = (
    "{% for m in messages %}<|im_start|>{{ m.role }}\n{{ m.content }}<|im_end|>\n{% endfor %}"
    "{% if add_generation_prompt %}<|im_start|>assistant\n{% endif %}"
)
_SLIDING = ["sliding_attention", "full_attention"]
_TEXT: dict[str, Any] = dict(
    vocab_size=VOCABULARY, hidden_size=64, intermediate_size=96, num_hidden_layers=2,
    num_attention_heads=4, num_key_value_heads=2, max_position_embeddings=512,
    pad_token_id=0, bos_token_id=None, eos_token_id=2,
    # With the usual 0.02 every model scores about the same, whatever it computes.
    initializer_range=0.15,
)


def _unused_tokens(*keys: str) -> dict[str, int]:
    """Placeholders of other modalities, beyond the tokenizer's own tokens."""
    return {key: VOCABULARY - 1 - i for i, key in enumerate(keys)}


#: For each model_type, the class that published models name, and their configuration.
MODELS: dict[str, tuple[str, dict[str, Any]]] = {
    "qwen3_5": ("Qwen3_5ForConditionalGeneration", dict(
        text_config=_TEXT | dict(
            num_hidden_layers=3, head_dim=32, tie_word_embeddings=True,
            layer_types=["linear_attention", "full_attention", "linear_attention"],
            linear_key_head_dim=16, linear_value_head_dim=16,
            linear_num_key_heads=2, linear_num_value_heads=4,
            rope_parameters=dict(
                rope_type="default", rope_theta=1e4, partial_rotary_factor=0.25,
                mrope_section=[2, 1, 1], mrope_interleaved=True),
        ),
        vision_config=dict(
            depth=1, hidden_size=32, intermediate_size=64, num_heads=2, patch_size=4,
            out_hidden_size=64, num_position_embeddings=16),
        tie_word_embeddings=True,
        **_unused_tokens(
            "image_token_id", "video_token_id", "vision_start_token_id", "vision_end_token_id"),
    )),
    "gemma4": ("Gemma4ForConditionalGeneration", dict(
        text_config=_TEXT | dict(
            num_hidden_layers=4, layer_types=2 * _SLIDING, sliding_window=WINDOW,
            head_dim=16, global_head_dim=32, num_kv_shared_layers=2, use_double_wide_mlp=True,
            vocab_size_per_layer_input=VOCABULARY, hidden_size_per_layer_input=32,
            final_logit_softcapping=4.0,
        ),
        vision_config=dict(
            hidden_size=32, intermediate_size=64, num_hidden_layers=1, num_attention_heads=2,
            num_key_value_heads=2, head_dim=16, patch_size=4, position_embedding_size=16,
            use_clipped_linears=True),
        audio_config=dict(
            hidden_size=32, num_hidden_layers=1, num_attention_heads=2, output_proj_dims=32,
            subsampling_conv_channels=[32, 32]),
        **_unused_tokens(
            "boi_token_id", "eoi_token_id", "image_token_id", "video_token_id", "boa_token_id",
            "eoa_token_index", "audio_token_id"),
    )),
    "lfm2": ("Lfm2ForCausalLM", _TEXT | dict(
        num_hidden_layers=3, layer_types=["conv", "full_attention", "conv"],
        block_auto_adjust_ff_dim=False,
    )),
    "qwen3_moe": ("Qwen3MoeForCausalLM", _TEXT | dict(
        head_dim=16, num_experts=4, num_experts_per_tok=2, moe_intermediate_size=32,
        norm_topk_prob=True,
    )),
    "gpt_oss": ("GptOssForCausalLM", _TEXT | dict(
        head_dim=16, intermediate_size=32, num_local_experts=4, num_experts_per_tok=2,
        sliding_window=WINDOW,
        rope_parameters=dict(
            rope_type="yarn", rope_theta=150000.0, factor=4.0, beta_fast=32.0, beta_slow=1.0,
            truncate=False, original_max_position_embeddings=128),
    )),
    "olmo3": ("Olmo3ForCausalLM", _TEXT | dict(layer_types=_SLIDING, sliding_window=WINDOW)),
    "qwen3": ("Qwen3ForCausalLM", _TEXT | dict(head_dim=16, tie_word_embeddings=True)),
}


def tokenizer() -> Any:
    """A byte-level BPE for the sample stories, with a chat template whose turns end in its EOS."""
    bpe = tokenizers.Tokenizer(tokenizers.models.BPE())
    bpe.pre_tokenizer = tokenizers.pre_tokenizers.ByteLevel(add_prefix_space=False)
    bpe.decoder = tokenizers.decoders.ByteLevel()
    bpe.train_from_iterator(stories(200), tokenizers.trainers.BpeTrainer(
        vocab_size=VOCABULARY - 32, special_tokens=[_PAD, _START, _END], show_progress=False,
        initial_alphabet=tokenizers.pre_tokenizers.ByteLevel.alphabet()))
    return transformers.PreTrainedTokenizerFast(
        tokenizer_object=bpe, eos_token=_END, pad_token=_PAD, chat_template=_TEMPLATE,
        model_input_names=["input_ids", "attention_mask"])


def save(folder: Path, name: str, seed: int = 0) -> Path:
    """Writes one of MODELS in bfloat16, with a tokenizer."""
    architecture, values = MODELS[name]
    torch.manual_seed(seed)
    model = getattr(transformers, architecture)(transformers.AutoConfig.for_model(name, **values))
    with torch.no_grad():
        for key, tensor in model.named_parameters():
            if tensor.dim() == 1 or key.endswith("_bias"):
                # Norms and biases begin as constants, and could be skipped unnoticed.
                tensor += 0.1 * torch.randn_like(tensor)
            elif tensor.std() < 0.05:
                tensor.normal_(std=0.15)  # A multimodal model has a range of its own.
        for tensor in model.buffers():
            tensor.nan_to_num_(posinf=8.0, neginf=-8.0)  # Gemma 4 has learned where to clip.
    model.to(torch.bfloat16).save_pretrained(folder)
    tokenizer().save_pretrained(folder)
    return folder


def load(folder: Path, dtype: torch.dtype = torch.float32) -> Any:
    """A model as the class that its config.json names. A missing or unexpected tensor fails."""
    architecture = transformers.AutoConfig.from_pretrained(folder).architectures[0]
    model, report = getattr(transformers, architecture).from_pretrained(
        folder, dtype=dtype, output_loading_info=True)
    assert not any(report.values()), report
    return model.eval()


if __name__ == "__main__":
    if len(sys.argv) < 2 or not set(sys.argv[2:]) <= set(MODELS):
        sys.exit(f"usage: tiny_models.py DIR [NAME...], with names among {', '.join(MODELS)}")
    for each in sys.argv[2:] or MODELS:
        print(save(Path(sys.argv[1]) / each, each))
