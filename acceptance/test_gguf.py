"""GGUF files in llama.cpp and in Ollama. LlamaCppTest has the families of the built-in engine.

Tokens must be the same, and log-probabilities in f16 within 0.02. Merged adapters are held to 0.01
in f32; in f16, a merged Qwen3.5 differed by up to 0.08. Ollama's prompts are compared with those of
Transformers, but for Qwen3.5, Qwen3-Coder and Gemma 4 only in chats without tools.
"""

from __future__ import annotations

import json
import shutil
from importlib.metadata import distribution
from pathlib import Path
from typing import Any

import pytest
import tokenizers
import torch
import transformers

import tiny_models
from launcher import ROOT
from model_servers import Ollama, llama_server
from resident import Resident
from samples import stories
from test_families import adapted

NIGHTLY = pytest.mark.nightly
TEXT = "Once upon a time, there  was a naïve girl.\n\nShe saw 12 कि birds"
ADAPTED = r"model(\.language_model)?\.layers\.[01]\..*\.(q_proj|in_proj_qkv|out_proj)"

#: A tiny model, and changes to its text model.
VARIANTS: dict[str, tuple[str, dict[str, Any]]] = {
    "qwen3_5": ("qwen3_5", {}),
    "gemma4": ("gemma4", {}),
    "qwen3_moe": ("qwen3_moe", {}),
    # As in Qwen3.5-27B, three value heads share a key head.
    "qwen3_5-large": ("qwen3_5", dict(
        linear_num_value_heads=6, num_hidden_layers=4,
        layer_types=3 * ["linear_attention"] + ["full_attention"])),
    # As in Gemma 4 26B-A4B.
    "gemma4-experts": ("gemma4", dict(
        enable_moe_block=True, num_experts=4, top_k_experts=2, moe_intermediate_size=32,
        attention_k_eq_v=True, num_global_key_value_heads=1, num_kv_shared_layers=0,
        hidden_size_per_layer_input=0, final_logit_softcapping=None)),
    # Experts 10 and 11 come after expert 9.
    "qwen3_moe-large": ("qwen3_moe", dict(num_experts=12)),
}


def gemmas_tokenizer() -> Any:
    """A BPE in the manner of SentencePiece, which falls back to bytes."""
    special = ["<pad>", "<bos>", "<eos>"]
    learner = tokenizers.Tokenizer(tokenizers.models.BPE())
    learner.pre_tokenizer = tokenizers.pre_tokenizers.Metaspace()
    learner.train_from_iterator(
        [story.replace("\n", " ") for story in stories(200)],
        tokenizers.trainers.BpeTrainer(
            vocab_size=tiny_models.VOCABULARY - 32, show_progress=False,
            special_tokens=special + [f"<0x{byte:02X}>" for byte in range(256)]))
    learned = json.loads(learner.to_str())["model"]
    bpe = tokenizers.Tokenizer(tokenizers.models.BPE(
        learned["vocab"], [tuple(pair) for pair in learned["merges"]], byte_fallback=True))
    bpe.normalizer = tokenizers.normalizers.Replace(" ", "▁")
    bpe.post_processor = tokenizers.processors.TemplateProcessing(
        "<bos> $A", special_tokens=[("<bos>", 1)])
    return transformers.PreTrainedTokenizerFast(
        tokenizer_object=bpe, pad_token="<pad>", bos_token="<bos>", eos_token="<eos>",
        chat_template=tiny_models.tokenizer().chat_template)


def qwens_tokenizer(marks: str) -> Any:
    """marks: what counts as a part of words beside letters."""
    tokenizer = tiny_models.tokenizer()
    letter = rf"[\p{{L}}{marks}]" if marks else r"\p{L}"
    rule = (r"(?i:'s|'t|'re|'ve|'m|'ll|'d)|[^\r\n\p{L}\p{N}]?" + letter + r"+|\p{N}"
            r"| ?[^\s\p{L}" + marks + r"\p{N}]+[\r\n]*|\s*[\r\n]+|\s+(?!\S)|\s+")
    steps = tokenizers.pre_tokenizers
    tokenizer.backend_tokenizer.pre_tokenizer = steps.Sequence([
        steps.Split(tokenizers.Regex(rule), "isolated"),
        steps.ByteLevel(add_prefix_space=False, use_regex=False)])
    return tokenizer


def saved(folder: Path, variant: str) -> Path:
    name, changes = VARIANTS[variant]
    architecture, values = tiny_models.MODELS[name]
    if "text_config" in values:
        changes = {"text_config": values["text_config"] | changes}
    with pytest.MonkeyPatch.context() as patch:
        patch.setitem(tiny_models.MODELS, name, (architecture, values | changes))
        tiny_models.save(folder, name)
    marks = r"\p{M}" if name == "qwen3_5" else ""
    (gemmas_tokenizer() if name == "gemma4" else qwens_tokenizer(marks)).save_pretrained(folder)
    return folder


def log_probabilities(model: Any, tokens: list[int]) -> torch.Tensor:
    with torch.no_grad():
        return torch.log_softmax(model(input_ids=torch.tensor([tokens])).logits[0, -1], 0)


@pytest.mark.parametrize(("dtype", "tolerance"), [
    ("f16", 0.02), pytest.param("f32", 0.01, marks=NIGHTLY)])
@pytest.mark.parametrize("variant", [
    pytest.param(variant, marks=[NIGHTLY] if "-" in variant else []) for variant in VARIANTS])
def test_llama_cpp_has_the_tokens_and_log_probabilities_of_transformers(
    resident: Resident, tmp_path: Path, variant: str, dtype: str, tolerance: float
) -> None:
    """Adapters are merged in f32, since f16 holds the base's weights exactly, but not their sum."""
    base = saved(tmp_path / "base", variant)
    source = tmp_path / "adapter" if dtype == "f32" else base
    model = (adapted(base, source, target_modules=ADAPTED) if dtype == "f32"
             else tiny_models.load(base))
    resident.run("checkpoint", "export", source, tmp_path / "model.gguf", "--dtype", dtype)
    tokenizer = transformers.AutoTokenizer.from_pretrained(base)
    tokens = tokenizer.encode(TEXT)
    assert len(tokens) > 3 * tiny_models.WINDOW
    with llama_server(tmp_path / "model.gguf") as server:
        assert server.post("tokenize", content=TEXT, add_special=True)["tokens"] == tokens
        for text in (tokens[:3], tokens):
            answer = server.post(
                "completion", prompt=text, n_predict=1, n_probs=tiny_models.VOCABULARY,
                temperature=0, cache_prompt=False,
                # The server fails on a part of a character.
                logit_bias=[[tokenizer.convert_tokens_to_ids("a"), 1000]])
            theirs = sorted(
                answer["completion_probabilities"][0]["top_logprobs"], key=lambda one: one["id"])
            torch.testing.assert_close(
                torch.tensor([one["logprob"] for one in theirs]), log_probabilities(model, text),
                atol=tolerance, rtol=0)


@NIGHTLY
@pytest.mark.parametrize("variant", ["qwen3_5", "gemma4-experts", "qwen3_moe"])
def test_llama_cpp_computes_a_quantized_file(
    resident: Resident, tmp_path: Path, variant: str
) -> None:
    base = saved(tmp_path / "base", variant)
    resident.run("checkpoint", "export", base, tmp_path / "model.gguf", "--dtype", "q8_0")
    letter = transformers.AutoTokenizer.from_pretrained(base).convert_tokens_to_ids("a")
    with llama_server(tmp_path / "model.gguf") as server:
        answer = server.post("completion", prompt=TEXT, n_predict=2, logit_bias=[[letter, 1000]])
    assert answer["content"] == "aa"


@NIGHTLY
@pytest.mark.parametrize("variant", VARIANTS)
def test_ollama_has_the_log_probabilities_of_transformers(
    resident: Resident, ollama: Ollama, tmp_path: Path, variant: str
) -> None:
    """Ollama computes these families with code of its own, and a cache in f16."""
    base = saved(tmp_path / "base", variant)
    resident.run("checkpoint", "export", base, tmp_path / "model.gguf")
    if variant.startswith("gemma4"):  # Its template is not Google's, so only raw prompts work.
        assert not (tmp_path / "Modelfile").exists()
        (tmp_path / "Modelfile").write_text("FROM ./model.gguf\n")
    ollama.create("tiny", tmp_path / "Modelfile")
    # Its sliding windows hold one token more.
    config = base / "config.json"
    config.write_text(config.read_text().replace(
        f'"sliding_window": {tiny_models.WINDOW}', f'"sliding_window": {tiny_models.WINDOW + 1}'))
    model, tokenizer = tiny_models.load(base), transformers.AutoTokenizer.from_pretrained(base)
    differences = []
    for text in (TEXT[:end] for end in range(10, len(TEXT), 4)):
        tokens = tokenizer.encode(text)
        answer = ollama.post(
            "api/generate", model="tiny", prompt=text, raw=True, stream=False, logprobs=True,
            top_logprobs=20, options={"num_predict": 1, "temperature": 0, "num_thread": 1})
        assert answer["prompt_eval_count"] == len(tokens)
        for token in answer.get("logprobs", []):  # It drops a part of a character.
            theirs = torch.tensor([one["logprob"] for one in token["top_logprobs"]])
            ours = log_probabilities(model, tokens).topk(20).values
            differences.append(float((theirs - ours).abs().max()))
    assert len(differences) >= 3 and max(differences) < 0.05, differences


def user(text: str) -> dict[str, Any]:
    return {"role": "user", "content": text}


def assistant(text: str, *cities: str, **more: Any) -> dict[str, Any]:
    calls = [
        {"id": f"call0000{i}", "type": "function",
         "function": {"name": "weather", "arguments": {"city": city, "days": [1, 2]}}}
        for i, city in enumerate(cities)]
    return {"role": "assistant", "content": text} | ({"tool_calls": calls} if calls else {}) | more


def result(text: str, call: int = 0) -> dict[str, Any]:
    return {"role": "tool", "content": text, "tool_call_id": f"call0000{call}"}


SYSTEM = {"role": "system", "content": "Be brief."}
TOOLS = [
    {"type": "function", "function": {
        "name": "weather", "description": 'Rain & "sun": <mm>, {°C} \\u003c', "parameters": {
            "type": "object", "properties": {
                "city": {"type": "string", "description": "Where", "enum": ["Oslo", "Köln"]},
                "days": {"type": "array", "items": {"type": "integer"}}},
            "required": ["city"]}}},
    {"type": "function", "function": {
        "name": "now", "description": "Time", "parameters": {"type": "object", "properties": {}}}},
]
TURNS = [user("Hi"), assistant("Yes"), user("More")]
CALL = [*TURNS, assistant("", "Köln"), result('{"rain": 3}')]
CHATS: dict[str, tuple[list[dict[str, Any]], bool]] = {
    "question": (TURNS[:1], False),
    "turns": (TURNS, False),
    "system": ([SYSTEM, *TURNS], False),
    "prefill": (TURNS[:2], False),
    "cut": ([SYSTEM, *TURNS[1:]], False),
    "thought": ([user("Hi"), assistant("Yes", thinking="Hm."), user("More")], False),
    "tools": ([SYSTEM, *TURNS], True),
    "call": (CALL, True),
    "later": ([SYSTEM, *CALL, assistant("Wet."), user("Thanks")], True),
    "calls": ([user("Hi"), assistant("Wait.", "Oslo", "Köln", thinking="Hm."), result("1"),
               result("2", 1)], True),
}

#: As Mistral 7B v0.3, it puts the system message and the tools before the last question.
MISTRAL = """{{- bos_token }}
{%- set last = messages | selectattr('role', 'equalto', 'user') | list | last %}
{%- for m in messages %}
  {%- if m.role == 'user' %}
    {%- if tools and m == last %}[AVAILABLE_TOOLS] {{ tools | tojson }}[/AVAILABLE_TOOLS]{% endif %}
    {{- '[INST] ' }}
    {%- if loop.last and messages[0].role == 'system' %}{{ messages[0].content + '\n\n' }}
    {%- endif %}
    {{- m.content + '[/INST]' }}
  {%- elif m.tool_calls %}[TOOL_CALLS] [
    {%- for call in m.tool_calls %}
      {{- (call.function | tojson)[:-1] + ', "id": "' + call.id + '"}' }}
      {{- ']' + eos_token if loop.last else ', ' }}
    {%- endfor %}
  {%- elif m.role == 'assistant' %}{{ ' ' + m.content + eos_token }}
  {%- elif m.role == 'tool' %}
    {{- '[TOOL_RESULTS] {"content": ' + m.content + ', "call_id": "' + m.tool_call_id }}
    {{- '"}[/TOOL_RESULTS]' }}
  {%- endif %}
{%- endfor %}"""


def template(name: str) -> str:
    if name == "mistral_tools":
        return MISTRAL
    ours = ROOT / f"formats/src/test/resources/chats/{name}.jinja"
    of_trl = Path(str(distribution("trl").locate_file(f"trl/chat_templates/{name}.jinja")))
    return (ours if ours.exists() else of_trl).read_text()


@pytest.fixture(scope="module")
def qwen3(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tiny_models.save(tmp_path_factory.mktemp("qwen3"), "qwen3")


@NIGHTLY
@pytest.mark.parametrize(("name", "abilities", "unlike"), [
    ("smollm2", "", ""),
    ("gemma3", "", "cut"),
    ("phi3", "", ""),
    ("mistral", "", "cut"),
    ("mistral_tools", "tools", ""),
    ("mistral_medium_3_5", "tools thinking", "cut"),
    ("llama3_2", "tools", "calls"),
    ("qwen2_5", "tools", ""),
    ("qwen3", "tools thinking", ""),
    ("deepseek_r1_distill", "thinking", ""),
    # Ollama has code of its own for these.
    ("qwen3_coder", "tools", "prefill cut tools call later calls"),
    ("qwen3_5_think", "tools thinking", "prefill cut tools call later calls"),
    ("gemma4", "tools thinking", "prefill cut tools call later calls"),
])
def test_ollama_writes_the_prompts_of_transformers(
    resident: Resident, ollama: Ollama, qwen3: Path, tmp_path: Path, name: str, abilities: str,
    unlike: str
) -> None:
    """unlike: the chats that the template rejects, or that Ollama is known to write otherwise."""
    base = Path(shutil.copytree(qwen3, tmp_path / "base"))
    (base / "chat_template.jinja").write_text(template(name))
    (base / "LICENSE").write_text('Share """alike"""\nSYSTEM "')
    (base / "generation_config.json").write_text('{"temperature": 0.6, "top_k": 20}')
    resident.run("checkpoint", "export", base, tmp_path / "model.gguf")
    ollama.create("tiny", tmp_path / "Modelfile")
    shown = ollama.post("api/show", model="tiny")
    assert {*shown["capabilities"]} == {"completion", *abilities.split()}
    assert shown["license"].strip() == "Share '''alike'''\nSYSTEM \""
    assert {"temperature 0.6", "top_k 20"} <= {
        " ".join(line.split()) for line in shown["parameters"].splitlines()}

    tokenizer = transformers.AutoTokenizer.from_pretrained(base)
    expected, written = {}, {}
    for chat, (messages, with_tools) in CHATS.items():
        if chat in unlike.split() or (with_tools and "tools" not in abilities):
            continue
        tools = TOOLS if with_tools else None
        prefill = messages[-1]["role"] == "assistant"
        for think in (True, False) if "thinking" in abilities else (None,):
            expected[chat, think] = tokenizer.apply_chat_template(
                messages, tools=tools, tokenize=False, add_generation_prompt=not prefill,
                continue_final_message=prefill, bos_token="<bos>" if name == "gemma4" else "",
                **({} if think is None else {"enable_thinking": think}))
            written[chat, think] = ollama.post(
                "api/chat", model="tiny", messages=messages, tools=tools, think=think, stream=False,
                truncate=False, _debug_render_only=True)["_debug_info"]["rendered_template"]
    for key in expected:
        assert written[key] == expected[key], key
