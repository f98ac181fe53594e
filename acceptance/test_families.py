"""Models that only transformers computes are opened, adapted and exported without Python."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import peft
import pytest
import torch
import transformers
from safetensors.torch import load_file, save_file

import every_family
import tiny_models
from launcher import Estafette
from resident import Resident

TOKENS = torch.arange(3, 3 + 3 * tiny_models.WINDOW)[None]

#: What users give PEFT. For Qwen3.5 that includes the image encoder.
TARGETS: dict[str, dict[str, Any]] = {
    "qwen3_5": dict(target_modules="all-linear"),
    "gemma4": dict(target_modules=r".*language_model.*\.(q|k|up)_proj|lm_head"),
    "lfm2": dict(target_modules=["in_proj", "w1"], modules_to_save=["embedding_norm"]),
    "qwen3_moe": dict(target_modules=["q_proj", "o_proj"]),
    "gpt_oss": dict(target_modules="all-linear"),
    "olmo3": dict(target_modules=["v_proj", "embed_tokens"]),
}


def logits(model: Any) -> torch.Tensor:
    with torch.no_grad():
        return model(input_ids=TOKENS).logits


def adapted(base: Path, folder: Path, **config: Any) -> Any:
    """A model with adapters as after training, which are saved in the folder."""
    described = peft.LoraConfig(task_type="CAUSAL_LM", r=4, lora_alpha=6, **config)
    model = peft.get_peft_model(tiny_models.load(base), described)
    with torch.no_grad():
        for parameter in model.parameters():
            if parameter.requires_grad:
                parameter += 0.1 * torch.randn_like(parameter)
    model.save_pretrained(folder)
    return model.eval()


@pytest.mark.parametrize("name", TARGETS)
def test_a_merged_adapter_of_peft_has_its_logits(
    resident: Resident, tmp_path: Path, name: str
) -> None:
    base = tiny_models.save(tmp_path / "base", name)
    expected = logits(adapted(base, tmp_path / "adapter", **TARGETS[name]))
    assert not torch.allclose(logits(tiny_models.load(base)), expected, atol=0.1)
    resident.run("checkpoint", "export", tmp_path / "adapter", tmp_path / "out", "--dtype", "f32")
    torch.testing.assert_close(
        logits(tiny_models.load(tmp_path / "out")), expected, atol=2e-4, rtol=0)


def test_an_export_keeps_the_processor_and_all_that_has_no_adapter(
    resident: Resident, tmp_path: Path
) -> None:
    base = tiny_models.save(tmp_path / "base", "qwen3_5")
    (base / "preprocessor_config.json").write_text('{"patch_size": 4}')
    # As published, the decays of linear attention are in float32.
    stored = {
        key: tensor.float() + 1e-4 if key.endswith("A_log") else tensor
        for key, tensor in load_file(base / "model.safetensors").items()
    }
    save_file(stored, base / "model.safetensors", {"format": "pt"})
    adapted(base, tmp_path / "adapter", target_modules=["q_proj"])
    resident.run("checkpoint", "export", tmp_path / "adapter", tmp_path / "out")
    assert (tmp_path / "out/preprocessor_config.json").read_text() == '{"patch_size": 4}'
    written = load_file(tmp_path / "out/model.safetensors")
    assert {k: t.dtype for k, t in written.items()} == {k: t.dtype for k, t in stored.items()}
    changed = [key for key in stored if not torch.equal(stored[key], written[key])]
    assert changed == ["model.language_model.layers.1.self_attn.q_proj.weight"]


def test_an_adapter_of_experts_is_refused_with_the_way_out(
    resident: Resident, tmp_path: Path
) -> None:
    base = tiny_models.save(tmp_path / "base", "qwen3_moe")
    adapted(base, tmp_path / "adapter", target_modules="all-linear")
    refusal = resident.run("checkpoint", "export", tmp_path / "adapter", tmp_path / "out", status=4)
    assert "target_parameters" in refusal.screen and "merge_and_unload" in refusal.screen


@pytest.mark.nightly
def test_adapters_are_on_linear_layers_of_every_family(
    estafette: Estafette, monkeypatch: pytest.MonkeyPatch
) -> None:
    families = list(every_family.families())
    assert every_family.LIST.read_text() == every_family.listing(families), "run every_family.py"
    configs = estafette.folder / "configs.jsonl"
    configs.write_text("".join(
        json.dumps(family.config | {"estafette_tensors": family.stored}) + "\n"
        for family in families))
    monkeypatch.setenv("ESTAFETTE_CLASSPATH", str(estafette.compile_command("AdaptedModules")))
    lines = estafette.run("adapted-modules", configs).stdout.splitlines()

    checked = 0
    for family, ours in zip(families, map(json.loads, lines), strict=True):
        if "refused" in ours:
            assert family.config.get("is_encoder_decoder") or family.name == "paligemma", ours
            continue
        kind = "Conv1D" if ours["transposed"] else "Linear"
        assert {key: (module, kind) for key, module in ours["modules"].items()} == {
            key: family.modules.get(key) for key in ours["modules"]}, family.name
        assert ours["kept"] and ours["characters"] < 20_000, family.name
        checked += 1
    print(f"{checked} of {len(families)} families of transformers {transformers.__version__}")
    assert checked > 200
