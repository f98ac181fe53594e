"""For each way to train, the export has the run's loss in Transformers, and stops where it does."""

from __future__ import annotations

import itertools
import json
import re
import shutil
from collections.abc import Callable
from pathlib import Path
from typing import Any

import peft
import pytest
import torch
import transformers

import oracle
from launcher import Estafette, settings
from model_servers import llama_server
from pythons import with_python
from resident import Resident
from runs import RunFolder
from samples import STORIES

nightly = pytest.mark.nightly

USAGE, CHECKPOINT = 2, 4
CHATML = (
    "{% for m in messages %}{{ '<|im_start|>' + m['role'] + '\n' + m['content'] + '<|im_end|>\n' }}"
    "{% endfor %}{% if add_generation_prompt %}{{ '<|im_start|>assistant\n' }}{% endif %}"
)
#: As many published templates for tools, it fails without any.
FOR_TOOLS = "{% for tool in tools %}Use {{ tool.function.name }}.\n{% endfor %}" + CHATML
TOOLS = [{"type": "function", "function": {"name": "lookup"}}]
#: The last token of the chat models, which is not their tokenizer's EOS.
END_OF_TURN = 513
PAIRS = list(itertools.product("Anna Ben Lily Tom Sam Mia Tim Sue".split(),
                               "ball cake hat book toy box".split()))
HELD_OUT = PAIRS[::7]
QUESTION = [{"role": "user", "content": "Tom has a hat."}]
EXACT = settings({"compute.precision": "float32"})

Record = dict[str, Any]


def chat(name: str, thing: str, answer: str = "Give it to {name}.") -> Record:
    return {"messages": [{"role": "user", "content": f"{name} has a {thing}."},
                         {"role": "assistant", "content": answer.format(name=name, thing=thing)}]}


def with_tools(name: str, thing: str) -> Record:
    return chat(name, thing) | {"tools": TOOLS}


def completion(name: str, thing: str) -> Record:
    return {"prompt": f"Q: {name} has a {thing}. A:", "completion": f" Give it to {name}."}


def preference(name: str, thing: str) -> Record:
    prompt, chosen = chat(name, thing)["messages"]
    rejected = chat(name, thing, "The {thing} is red.")["messages"][1]
    return {"prompt": [prompt], "chosen": [chosen], "rejected": [rejected]}


def write(file: Path, records: list[Record]) -> Path:
    file.write_text("".join(json.dumps(record) + "\n" for record in records))
    return file


def data(folder: Path, record: Callable[[str, str], Record]) -> list[object]:
    trained = [record(*pair) for pair in PAIRS if pair not in HELD_OUT]
    return ["--data", write(folder / "train.jsonl", trained),
            "--validation", write(folder / "held-out.jsonl", [record(*pair) for pair in HELD_OUT])]


def fit(model: Any, tokenizer: Any, answer: str, steps: int, rate: float) -> None:
    """Each chat comes twice, so that the model goes on after a turn unless it is stopped."""
    optimizer = torch.optim.AdamW([p for p in model.parameters() if p.requires_grad], rate)
    for step in range(steps):
        messages = chat(*PAIRS[step * 7 % len(PAIRS)], answer)["messages"]
        text = 2 * tokenizer.apply_chat_template(messages, tokenize=False)
        ids = tokenizer(text, add_special_tokens=False, return_tensors="pt").input_ids
        optimizer.zero_grad()
        model(ids, labels=ids).loss.backward()
        optimizer.step()


@pytest.fixture(scope="module")
def models(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Variants of stories260K, each in a folder of its name."""
    folder = tmp_path_factory.mktemp("models")

    def save(model: Any, name: str) -> None:
        model.save_pretrained(folder / name)
        tokenizer.save_pretrained(folder / name)

    torch.manual_seed(0)
    tokenizer = transformers.AutoTokenizer.from_pretrained(STORIES)
    save(oracle.load(STORIES).bfloat16(), "half")
    tokenizer.add_special_tokens({"additional_special_tokens": ["<|im_start|>", "<|im_end|>"]})
    model = oracle.load(STORIES)
    model.resize_token_embeddings(len(tokenizer))
    save(model, "plain")
    tokenizer.chat_template = CHATML
    fit(model, tokenizer, "The {thing} is red.", 100, 2e-3)
    model.generation_config = transformers.GenerationConfig(
        bos_token_id=1, eos_token_id=[2, END_OF_TURN], do_sample=True, temperature=0.6)
    save(model, "chat")
    # PEFT saves no generation_config.json, and this tokenizer is not quite that of the base.
    adapted = peft.get_peft_model(
        oracle.load(folder / "chat"),
        peft.LoraConfig(r=8, target_modules="all-linear", task_type="CAUSAL_LM"))
    fit(adapted, tokenizer, "Give it to Sam.", 20, 5e-3)
    tokenizer.pad_token = tokenizer.unk_token
    save(adapted, "adapter")
    tokenizer.chat_template = {"default": CHATML, "tool_use": FOR_TOOLS, "rag": "Read." + CHATML}
    save(model, "named")
    shutil.copytree(folder / "chat", folder / "listed")
    (folder / "listed/chat_template.jinja").unlink()
    change(folder / "listed/tokenizer_config.json", chat_template=[
        {"name": name, "template": text} for name, text in tokenizer.chat_template.items()])
    (folder / "chatml.jinja").write_text(CHATML)
    return folder


def change(file: Path, **values: Any) -> None:
    file.write_text(json.dumps(json.loads(file.read_text()) | values))


def train(resident: Resident, folder: Path, *options: object) -> tuple[RunFolder, str]:
    """A simulation trains alike, and sooner."""
    done = resident.run("simulate", "--workers", 1, "--out", folder / "run", *EXACT, *options,
                        *settings({"data.cache": folder / "cache"}))
    return RunFolder(folder / "run"), done.stdout


def export(resident: Resident, model: Path, name: str = "export", *options: object) -> Path:
    resident.run("checkpoint", "export", model, model.parent / name, *options)
    return model.parent / name


def validated_loss(run: RunFolder) -> float:
    """That of the model which the verdict recommends."""
    result, recommended = run.summary()["fine_tune"], run.summary()["verdict"]["recommended"]
    assert result["after"] < result["before"] or recommended == "best"
    return float(result["best"]["loss"] if recommended == "best" else result["after"])


def prompt_of(tokenizer: Any, record: Record) -> list[int]:
    if "prompt" in record:
        return list(tokenizer(record["prompt"])["input_ids"])
    return list(tokenizer.apply_chat_template(
        record["messages"][:1], tools=record.get("tools"), add_generation_prompt=True)["input_ids"])


def loss(model: Any, folder: Path, record: Callable[[str, str], Record]) -> float:
    """The mean loss on the tokens of the held-out answers, through the token that ends each."""
    tokenizer = transformers.AutoTokenizer.from_pretrained(folder)
    losses = []
    for each in (record(*pair) for pair in HELD_OUT):
        if "prompt" in each:
            ids = tokenizer(each["prompt"] + each["completion"] + tokenizer.eos_token)["input_ids"]
        else:
            text = tokenizer.apply_chat_template(
                each["messages"], tools=each.get("tools"), tokenize=False)
            ids = tokenizer(text.rstrip("\n"), add_special_tokens=False)["input_ids"]
        start = len(prompt_of(tokenizer, each))
        with torch.no_grad():
            logits = model(input_ids=torch.tensor([ids])).logits[0, start - 1:-1]
        losses.append(
            torch.nn.functional.cross_entropy(logits, torch.tensor(ids[start:]), reduction="none"))
    return float(torch.cat(losses).mean())


def written(model: Any, prompt: list[int], **options: Any) -> list[int]:
    """What Transformers writes greedily; it fails unless that ends by itself."""
    tokens = model.generate(
        input_ids=torch.tensor([prompt]), max_new_tokens=60, do_sample=False, **options)
    answer: list[int] = tokens[0, len(prompt):].tolist()
    assert len(answer) < 60, answer
    return answer


def assert_answers_alike(resident: Resident, ours: Path, folder: Path, end: int) -> str:
    """Transformers, asked in a chat, ends the answer of `generate --chat` with that token."""
    tokenizer = transformers.AutoTokenizer.from_pretrained(folder)
    answer = written(oracle.load(folder), prompt_of(tokenizer, {"messages": QUESTION}))
    assert answer[-1] == end and end not in answer[:-1]
    printed = resident.run("generate", ours, "--chat", "--prompt", QUESTION[0]["content"],
                           "--temperature", 0).stdout
    assert printed.strip() == tokenizer.decode(answer[:-1]).strip()
    return printed.strip()


#: The model, its records, the run's options, and the token that ends an answer.
FINE_TUNES: dict[str, tuple[str, Callable[[str, str], Record], str, int]] = {
    "all weights": ("chat", chat, "--lr 1e-3", END_OF_TURN),
    "lora": ("chat", chat, "--lora", END_OF_TURN),
    "lora on q4_0": ("chat", chat, "--lora --base-format q4_0", END_OF_TURN),
    "lora on q8_0": ("chat", chat, "--lora --base-format q8_0", END_OF_TURN),
    "an adapter of peft": ("adapter", chat, "--lora", END_OF_TURN),
    "an adapter that is merged": ("adapter", chat, "--lr 1e-3", END_OF_TURN),
    "a new template": ("plain", chat, "--lora --chat-template @/chatml.jinja", END_OF_TURN),
    "a template in place of named ones": (
        "named", with_tools, "--lora --chat-template @/chatml.jinja", END_OF_TURN),
    "the plain template": ("half", chat, "--lora", 2),
    "no template": ("chat", completion, "--lora --chat-template none", 2),
    "named templates": ("named", with_tools, "--lora", END_OF_TURN),
    "listed templates": ("listed", with_tools, "--lr 1e-3", END_OF_TURN),
}
IN_CI = {"lora on q4_0", "a new template", "no template"}


@pytest.mark.parametrize("way", [
    pytest.param(way, marks=[] if way in IN_CI else [nightly]) for way in FINE_TUNES])
def test_the_export_of_a_fine_tune_has_its_loss_and_stops(
    resident: Resident, models: Path, tmp_path: Path, way: str
) -> None:
    name, record, options, end = FINE_TUNES[way]
    run, printed = train(resident, tmp_path, "--model", models / name, *data(tmp_path, record),
                         "--tokens", 8000, *options.replace("@", str(models)).split())
    folder = export(resident, run.path)
    # Only the model in bfloat16 is rounded.
    expected = pytest.approx(validated_loss(run), abs=0.02 if name == "half" else 2e-4)
    assert loss(oracle.load(folder), folder, record) == expected
    measured = resident.run("evaluate", folder, "--data", tmp_path / "held-out.jsonl", "--json")
    assert measured.json()["validation_loss"] == expected

    tokenizer = transformers.AutoTokenizer.from_pretrained(folder)
    asked = prompt_of(tokenizer, record("Tom", "hat"))
    assert written(oracle.load(folder), asked)[-1] == end
    if record is completion:
        message = [{"role": "user", "content": completion("Tom", "hat")["prompt"]}]
        assert prompt_of(tokenizer, {"messages": message}) == asked
        assert "without a chat template" in (folder / "README.md").read_text()
        assert "--prompt" in printed and "--chat" not in printed.split("report")[-1]
    else:
        assert_answers_alike(resident, run.path, folder, end)
    if name in ("named", "listed") and "--chat-template" not in options:
        assert tokenizer.chat_template == transformers.AutoTokenizer.from_pretrained(
            models / "named").chat_template
    if name in ("chat", "adapter"):
        assert transformers.GenerationConfig.from_pretrained(folder).temperature == 0.6

    if "--base-format" not in options:
        paths = dict(re.findall(r"(?m)^  (model|best) +(/\S+)", printed))
        figures = {"model": run.summary()["fine_tune"]["after"],
                   "best": run.summary()["fine_tune"]["best"]["loss"]}
        for label, figure in figures.items():
            checkpoint = Path(paths[label])
            auto = peft.AutoPeftModelForCausalLM if "--lora" in options else (
                transformers.AutoModelForCausalLM)
            model = auto.from_pretrained(checkpoint, dtype=torch.float32)
            assert loss(model, checkpoint, record) == pytest.approx(figure, abs=2e-4)
            stops = transformers.GenerationConfig.from_pretrained(checkpoint)
            assert written(model, asked, generation_config=stops)[-1] == end


def test_an_adapter_with_a_tokenizer_keeps_the_settings_of_its_base(
    resident: Resident, models: Path, tmp_path: Path
) -> None:
    adapter = shutil.copytree(models / "adapter", tmp_path / "adapter")
    folder = export(resident, adapter)
    assert_answers_alike(resident, adapter, folder, END_OF_TURN)
    assert transformers.GenerationConfig.from_pretrained(folder).temperature == 0.6
    export(resident, adapter, "model.gguf")
    assert "PARAMETER temperature 0.6\n" in (tmp_path / "Modelfile").read_text()


@nightly
def test_an_adapter_that_could_never_learn_to_stop_is_refused(
    resident: Resident, models: Path, tmp_path: Path
) -> None:
    peft.get_peft_model(oracle.load(models / "plain"), peft.LoraConfig(r=2)).save_pretrained(
        tmp_path / "adapter")
    options = ["--model", tmp_path / "adapter", *data(tmp_path, chat), "--lora", "--tokens", 300,
               "--chat-template", models / "chatml.jinja"]
    refusal = resident.run("simulate", *options, "--out", tmp_path / "refused", status=USAGE)
    assert "never learned" in refusal.screen and "checkpoint export" in refusal.screen
    train(resident, tmp_path, *options, "--set", "model.lora.tokens=")


@nightly
def test_the_export_of_an_overfitted_run_is_its_best_model(
    resident: Resident, models: Path, tmp_path: Path
) -> None:
    def to_anna(name: str, thing: str) -> Record:
        return chat(name, thing, "Give it to Anna.")

    options = data(tmp_path, chat)
    write(tmp_path / "train.jsonl", [to_anna(*pair) for pair in PAIRS])
    Estafette(tmp_path).run(
        "train", "--model", models / "chat", *options, "--lr", "1e-3", "--tokens", 12000,
        "--workers", 1, "--out", "run", *EXACT, *settings({"evaluation.every": 0.05}))
    run = RunFolder(tmp_path / "run")
    assert run.summary()["verdict"]["recommended"] == "best"
    folder = export(resident, run.path)
    assert loss(oracle.load(folder), folder, chat) == pytest.approx(validated_loss(run), abs=2e-4)


@nightly
def test_the_export_of_preferences_has_their_loss_and_stops(
    resident: Resident, models: Path, tmp_path: Path
) -> None:
    run, _ = train(resident, tmp_path, "--model", models / "chat", *data(tmp_path, preference),
                   "--lora", "--tokens", 3000, *settings({"loss.beta": 0.1}))
    folder = export(resident, run.path)
    tokenizer = transformers.AutoTokenizer.from_pretrained(folder)

    def margin(model: Any, pair: Record) -> torch.Tensor:
        start, totals = len(prompt_of(tokenizer, {"messages": pair["prompt"]})), []
        for side in ("chosen", "rejected"):
            ids = torch.tensor(tokenizer.apply_chat_template(pair["prompt"] + pair[side]).input_ids)
            with torch.no_grad():
                logits = model(ids[None]).logits[0, start - 1:-1]
            totals.append(-torch.nn.functional.cross_entropy(logits, ids[start:], reduction="sum"))
        return totals[0] - totals[1]

    tuned, base = oracle.load(folder), oracle.load(models / "chat")
    gains = torch.stack([margin(tuned, preference(*pair)) - margin(base, preference(*pair))
                         for pair in HELD_OUT])
    theirs = -torch.nn.functional.logsigmoid(0.1 * gains).mean().item()
    assert theirs == pytest.approx(validated_loss(run), abs=2e-4)
    assert_answers_alike(resident, run.path, folder, END_OF_TURN)


@nightly
def test_the_export_of_rewards_writes_the_answers_that_were_scored(
    resident: Resident, models: Path, tmp_path: Path
) -> None:
    def problem(name: str, thing: str) -> Record:
        return {"prompt": chat(name, thing)["messages"][:1], "answer": f"The {thing} is red."}

    Estafette(tmp_path).run(
        "train", "--model", models / "chat", *data(tmp_path, problem), "--lora", "--reward",
        "exact", "--answer-tokens", 24, "--epochs", 2, "--workers", 1, "--out", "run", *EXACT)
    run = RunFolder(tmp_path / "run")
    resident.run("checkpoint", "export", run.model(), folder := tmp_path / "export")
    tokenizer, model = transformers.AutoTokenizer.from_pretrained(folder), oracle.load(folder)
    answers = [written(model, prompt_of(tokenizer, chat(*pair))) for pair in HELD_OUT]
    assert {answer[-1] for answer in answers} == {END_OF_TURN}
    scored = map(json.loads, (run.path / "answers/after.jsonl").read_text().splitlines())
    assert sorted(each["answer"].strip() for each in scored) == sorted(
        tokenizer.decode(answer[:-1]).strip() for answer in answers)
    ours = resident.run("evaluate", run.model(), "--data", write(
        tmp_path / "chats.jsonl", [chat(*pair) for pair in HELD_OUT]), "--batches", 9, "--json")
    assert loss(model, folder, chat) == pytest.approx(ours.json()["validation_loss"], abs=2e-4)


@nightly
def test_the_export_of_a_run_in_pytorch_on_a_quantized_base_has_its_loss_and_stops(
    resident: Resident, models: Path, tmp_path: Path
) -> None:
    Estafette(tmp_path, with_python(tmp_path)).run(
        "train", "--model", models / "chat", *data(tmp_path, chat), "--lora", "--base-format",
        "q4_0", "--engine", "torch", "--tokens", 8000, "--workers", 1, "--out", "run", *EXACT)
    run = RunFolder(tmp_path / "run")
    folder = export(resident, run.path)
    assert loss(oracle.load(folder), folder, chat) == pytest.approx(validated_loss(run), abs=2e-4)
    assert_answers_alike(resident, run.path, folder, END_OF_TURN)


def shape(folder: Path, family: str) -> Path:
    """A configuration alone, whose numbers of tokens are those of some other tokenizer."""
    transformers.AutoConfig.for_model(
        family, hidden_size=64, intermediate_size=128, num_hidden_layers=2, num_attention_heads=2,
        num_key_value_heads=2, vocab_size=512, max_position_embeddings=256,
        tie_word_embeddings=True, bos_token_id=1, eos_token_id=2).save_pretrained(folder)
    return folder


def finds(folder: Path) -> Path:
    return write(folder / "finds.jsonl", [
        {"text": f"In 2024 {name} found 120 {thing}s.\nShe gave 35 to a {friend}."}
        for name, thing in PAIRS for friend in ("cat", "dog", "bird")])


@pytest.mark.parametrize("way", [
    "qwen2", pytest.param("llama", marks=nightly), pytest.param("own gpt", marks=nightly),
    pytest.param("own gpt on bytes", marks=nightly),
    pytest.param("llama with its tokenizer", marks=nightly)])
def test_the_export_of_a_run_from_scratch_has_its_tokens_and_stops(
    resident: Resident, tmp_path: Path, way: str
) -> None:
    texts = finds(tmp_path)
    resident.run("tokenizer", "train", "--data", texts, "--size", 320, "--out", tmp_path / "words")
    words: list[object] = ["--tokenizer", tmp_path / "words"]
    gpt = settings({"model.gpt.layers": 2, "model.gpt.width": 64, "model.gpt.heads": 2})
    options = {
        "own gpt": [*gpt, *words], "own gpt on bytes": [*gpt, "--tokens", 120000],
        "llama with its tokenizer": ["--model", STORIES, "--from-scratch"],
    }.get(way) or ["--model", shape(tmp_path / "shape", way), "--from-scratch", *words]
    length = [] if "--tokens" in options else ["--tokens", 40000]
    run, _ = train(resident, tmp_path, *options, "--data", texts, *length,
                   *settings({"model.context": 64, "model.batch": 4}))
    folder = export(resident, run.path / "checkpoints", "../export").resolve()

    text = tmp_path / "measured.txt"
    text.write_text("In 2024 Tom found 120 hats.\nShe gave 35 to a dog.")
    tokenizer, model = transformers.AutoTokenizer.from_pretrained(folder), oracle.load(folder)
    ids = torch.tensor([[*tokenizer(text.read_text())["input_ids"], tokenizer.eos_token_id]])
    ours = resident.run("evaluate", run.model(), "--data", text, "--json").json()["validation_loss"]
    assert model(ids, labels=ids).loss.item() == pytest.approx(ours, abs=2e-4)
    assert ours < 1.5
    # Transformers 4 would add token types without these names.
    described = json.loads((folder / "tokenizer_config.json").read_text())
    assert "token_type_ids" not in described.get("model_input_names", []) and (
        "model_input_names" in described or "Llama" in described["tokenizer_class"])
    for each in (folder, run.model()):
        model = oracle.load(each)
        assert model.config.eos_token_id == tokenizer.eos_token_id
        assert model.generation_config.eos_token_id == tokenizer.eos_token_id
        answer = written(model, tokenizer("In 2024 Tom found")["input_ids"])
        assert answer.index(tokenizer.eos_token_id) == len(answer) - 1


def test_a_tokenizer_that_transformers_would_garble_beside_the_model_is_refused(
    resident: Resident, tmp_path: Path
) -> None:
    refusal = resident.run(
        "simulate", "--model", shape(tmp_path / "shape", "qwen2"), "--from-scratch", "--tokenizer",
        STORIES, "--data", finds(tmp_path), "--out", tmp_path / "run", status=USAGE)
    assert "is no byte-level BPE" in refusal.screen


@pytest.mark.parametrize("options", [
    "--lora --lr 1e-6", pytest.param("--lr 1e-5", marks=nightly)])
def test_a_gentle_fine_tune_is_not_rounded_away(
    resident: Resident, models: Path, tmp_path: Path, options: str
) -> None:
    run, _ = train(resident, tmp_path, "--model", models / "half", *data(tmp_path, chat),
                   "--tokens", 5000, *options.split())
    before, after = run.summary()["fine_tune"]["before"], validated_loss(run)
    folder = export(resident, run.path)
    assert loss(oracle.load(folder), folder, chat) == pytest.approx(after, abs=2e-4)

    rounded = tmp_path / "rounded"
    said = resident.run("checkpoint", "export", run.path, rounded, "--dtype", "bf16").screen
    assert json.loads((rounded / "config.json").read_text())["dtype"] == "bfloat16"
    figure = re.search(r"bfloat16 keeps only (\d+) %", said)
    assert figure and f"keeps {figure[1]} %" in (rounded / "README.md").read_text()
    gain = (before - loss(oracle.load(rounded), rounded, chat)) / (before - after)
    assert int(figure[1]) / 100 == pytest.approx(gain, abs=0.2)


@nightly
@pytest.mark.parametrize("way", ["lora", "no template", "listed templates", "lora on q4_0"])
def test_llama_cpp_gets_the_trained_prompt_in_a_chat_and_stops(
    resident: Resident, models: Path, tmp_path: Path, way: str
) -> None:
    name, record, options, _ = FINE_TUNES[way]
    run, _ = train(resident, tmp_path, "--model", models / name, *data(tmp_path, record),
                   "--tokens", 8000, *options.split())
    folder, asked = export(resident, run.path), record("Tom", "hat")
    tokenizer = transformers.AutoTokenizer.from_pretrained(folder)
    prompt = prompt_of(tokenizer, asked)
    expected = tokenizer.decode(written(oracle.load(folder), prompt)[:-1]).strip()
    messages = [{"role": "user", "content": asked["prompt"]}] if "prompt" in asked else QUESTION
    tools = [{"type": "function", "function": {"name": "lookup", "parameters": {}}}]
    request: Record = {"messages": messages} | ({"tools": tools} if "tools" in asked else {})
    with llama_server(export(resident, run.path, "model.gguf")) as server:
        text = server.post("apply-template", **request)["prompt"]
        tokens = server.post("tokenize", content=text, add_special=True)["tokens"]
        answer = server.post("completion", prompt=text, temperature=0, n_predict=60)
    assert ("Use lookup." in text) == ("tools" in asked)
    # Only this template begins with text, which alone gets a space in front in Transformers.
    assert tokens == prompt or "tools" in asked
    assert (answer["content"].strip(), answer["stop_type"]) == (expected, "eos")
    if way == "no template":
        assert "TEMPLATE {{ .Prompt }}\n" in (tmp_path / "Modelfile").read_text()


@nightly
def test_llama_cpp_stops_at_a_sixth_stop_token(
    resident: Resident, models: Path, tmp_path: Path
) -> None:
    folder = shutil.copytree(models / "chat", tmp_path / "model")
    last = transformers.AutoTokenizer.from_pretrained(folder).convert_tokens_to_ids("z")
    change(folder / "generation_config.json", eos_token_id=[2, END_OF_TURN, 3, 4, 5, last])
    with llama_server(export(resident, folder, "model.gguf")) as server:
        answer = server.post("completion", prompt="Tom", n_predict=3, logit_bias=[[last, 1000]])
    assert (answer["stop_type"], answer["tokens_predicted"]) == ("eos", 1)
    change(folder / "generation_config.json", eos_token_id=[2, END_OF_TURN, 3, 4, 5, 6, last])
    refusal = resident.run("checkpoint", "export", folder, tmp_path / "b.gguf", status=CHECKPOINT)
    assert "would write past some of them" in refusal.screen
