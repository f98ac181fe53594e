"""The PyTorch engine on every causal language model of transformers that can be made tiny."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
import torch
import transformers
from transformers.models.auto.modeling_auto import MODEL_FOR_CAUSAL_LM_MAPPING_NAMES

import tiny_models
from engine_node import Node
from estafette_engine.decoding import GroupBatch
from test_engine_experts import COEFFICIENT, outputs
from test_engine_steps import CHATS, PACKS, error, gradient_of, log_probability, merged

pytestmark = pytest.mark.nightly

#: For each size, the keys that families have for it.
SIZES = {
    416: "vocab_size vocab_size_per_layer_input",
    96: "intermediate_size ffn_dim ffn_hidden_size n_inner dense_intermediate_size dff"
        " intermediate_size_mlp",
    64: "hidden_size n_embd d_model word_embed_proj_dim embedding_size emb_dim lru_width",
    32: "moe_intermediate_size shared_expert_intermediate_size shared_intermediate_size"
        " expert_ffn_hidden_size q_lora_rank kv_lora_rank hidden_size_per_layer_input",
    16: "head_dim v_head_dim global_head_dim kv_channels linear_key_head_dim linear_value_head_dim"
        " mamba_d_state ssm_state_size mamba_chunk_size chunk_size",
    8: "qk_rope_head_dim qk_nope_head_dim rotary_dim",
    4: "num_hidden_layers n_layer n_layers num_layers num_attention_heads n_head n_heads"
       " num_key_value_heads num_experts num_local_experts n_routed_experts moe_num_experts"
       " linear_num_key_heads linear_num_value_heads",
    2: "num_experts_per_tok moe_topk moe_k",
    1: "n_group topk_group first_k_dense_replace pad_token_id bos_token_id eos_token_id"
       " n_input_layers n_output_layers",
}


def tiny(family: str) -> Any:
    """Skips the test if transformers itself cannot make or run such a model."""
    sizes = {key: size for size, keys in SIZES.items() for key in keys.split()}
    try:
        usual = transformers.AutoConfig.for_model(family).to_dict()
        small = {key: size for key, size in sizes.items() if isinstance(usual.get(key), int)}
        if "qk_rope_head_dim" in small:
            small.pop("head_dim", None)
        config = transformers.AutoConfig.for_model(family, **small, initializer_range=0.1)
        with torch.device("meta"):
            assert transformers.AutoModelForCausalLM.from_config(config).num_parameters() < 5e6
        torch.manual_seed(0)
        model = transformers.AutoModelForCausalLM.from_config(config, dtype=torch.float32).eval()
        tokens = torch.tensor([CHATS[1][0]])
        with torch.no_grad():
            whole, start = model(input_ids=tokens).logits, model(input_ids=tokens[:, :9]).logits
        assert torch.allclose(whole[:, :9], start, atol=1e-4), "it is not causal"
        return model
    except Exception as reason:
        pytest.skip(f"no tiny model: {type(reason).__name__}")


@pytest.mark.parametrize("family", MODEL_FOR_CAUSAL_LM_MAPPING_NAMES)
def test_it_computes_the_loss_of_separate_examples(tmp_path: Path, family: str) -> None:
    tiny(family).to(torch.bfloat16).save_pretrained(tmp_path / "model")
    counted = sum(len(tokens) - prompt for tokens, prompt in CHATS)
    model = tiny_models.load(tmp_path / "model")
    with torch.no_grad():
        loss = -sum(log_probability(model, chat) for chat in CHATS).item() / counted
    node = Node(tmp_path / "model", lora=False)
    answer = node.on("gradient", PACKS)
    assert answer["loss"] == pytest.approx(loss, abs=1e-4)
    node.server.model.recompute()
    assert error(node.on("gradient", PACKS)["vector"], answer["vector"]) < 1e-4

    # Then frozen and rounded, as under adapters, and token by token.
    node.matrices, node.values, node.length = [], {}, 0
    node.build("q8_0", frozen=True)
    model = merged(node, node.base, tmp_path / "rounded")
    tokens = torch.tensor(CHATS[0][0], dtype=torch.int32)
    with torch.no_grad():
        logits = model(input_ids=tokens[None].long()).logits[0, -1]
    node.server.weights.bind(torch.zeros(0))
    text = GroupBatch(node.server.model, 1, len(tokens))
    text.add([tokens[:-1].long().numpy()])
    assert error(text.step([int(tokens[-1])])[0], logits) < 1e-3

    # And in a batch, of whichever kind passes its trial.
    prompts = [chat[0] for chat in CHATS[:3]]
    drawn = node.sample(prompts, [[0.3, 0.6, 0.9]] * 3, 1, [])
    for prompt, answer, logs in zip(prompts, drawn["texts"], drawn["log_probabilities"]):
        with torch.no_grad():
            logits = model(input_ids=torch.tensor([prompt + answer[:-1]])).logits[0, -1]
        assert logs[-1] == pytest.approx(logits.log_softmax(0)[answer[-1]].item(), abs=5e-3)
    print(family, node.server.sampler.slow_paths)


@pytest.mark.parametrize("family", MODEL_FOR_CAUSAL_LM_MAPPING_NAMES)
def test_it_has_the_gradient_of_transformers_with_the_loss_of_the_routers(
    tmp_path: Path, family: str
) -> None:
    folder = tmp_path / "model"
    tiny(family).to(torch.bfloat16).save_pretrained(folder)
    config = json.loads((folder / "config.json").read_text())
    if "output_router_logits" in config:
        config |= dict.fromkeys(["router_aux_loss_coef", "aux_loss_coef"], COEFFICIENT)
        (folder / "config.json").write_text(json.dumps(config | {"output_router_logits": True}))
    node = Node(folder, lora=False, tokens=32)
    model = merged(node, node.values, tmp_path / "merged")
    model.config.use_cache = False  # That of RWKV has no gradient.
    counted = sum(len(tokens) - prompt for tokens, prompt in CHATS)
    loss = -sum(log_probability(model, chat) for chat in CHATS) / counted
    if "output_router_logits" in config:
        balancing = getattr(outputs(model, CHATS), "aux_loss", None)
        loss = loss if balancing is None else loss + COEFFICIENT * balancing
    assert error(node.on("gradient", PACKS)["vector"], gradient_of(loss, model, node)) < 1e-3
