"""Writes the files of ChatDataTest with transformers, TRL and datasets. Run it in this folder.

The templates are those that TRL ships: the models' own, and two variants that mark the
assistant's text, for which transformers gives masks.
"""

import json
import shutil
from pathlib import Path

import datasets
import pyarrow
import trl
from tokenizers import Tokenizer, decoders, models, pre_tokenizers
from transformers import PreTrainedTokenizerFast

ENDS = {
    "smollm2": "<|im_end|>",
    "qwen2_5": "<|im_end|>",
    "qwen3": "<|im_end|>",
    "llama3_2": "<|eot_id|>",
    "gemma3": "<end_of_turn>",
    "phi3": "<|end|>",
    "mistral": "</s>",
}
# For AnswerParserTest, which needs only the templates.
ANSWER_FORMATS = ["gemma4_v5", "glm4moe", "gptoss", "olmo3_instruct_v2", "qwen3_5_think"]
SPECIAL = ["<s>", *sorted(set(ENDS.values())), "<|im_start|>", "<start_of_turn>"]


def turn(role: str, content: str) -> dict[str, str]:
    return {"role": role, "content": content}


CHATS = [
    [turn("user", "Hi 😀"), turn("assistant", "Héllo")],
    [turn("system", "Be brief."), turn("user", "1+1?"), turn("assistant", "2"),
     turn("user", "😀 2+2?"), turn("assistant", "It is\n4."), turn("user", "Thanks")],
    [turn("user", "a"), turn("assistant", "a"), turn("user", "a"), turn("assistant", "a")],
]


def main() -> None:
    letters = sorted(pre_tokenizers.ByteLevel.alphabet())
    core = Tokenizer(models.BPE({letter: i for i, letter in enumerate(letters)}, []))
    core.pre_tokenizer = pre_tokenizers.ByteLevel(add_prefix_space=False)
    core.decoder = decoders.ByteLevel()
    core.add_special_tokens(SPECIAL)
    tokenizer = PreTrainedTokenizerFast(tokenizer_object=core, bos_token="<s>", eos_token="</s>")
    tokenizer.save_pretrained("tokenizer")
    shipped = Path(trl.__file__).parent / "chat_templates"
    for name in ANSWER_FORMATS:
        shutil.copy(shipped / f"{name}.jinja", ".")
    cases = []
    for name in ENDS:
        for file in (f"{name}.jinja", f"{name}_training.jinja"):
            source = (shipped / file).read_text()
            marked = "_training" in file
            if marked and name not in ("smollm2", "qwen3"):
                continue
            shutil.copy(shipped / file, file)
            results = [
                tokenizer.apply_chat_template(
                    chat, chat_template=source, return_dict=True, date_string="31 Mar 2026",
                    return_assistant_tokens_mask=marked)
                for chat in CHATS
            ]
            cases.append({"template": file, "end": ENDS[name],
                          "tokens": [r["input_ids"] for r in results],
                          "masks": [r["assistant_masks"] for r in results] if marked else None})
    Path("expected.json").write_text(json.dumps(cases, separators=(",", ":")) + "\n")
    table = datasets.Dataset.from_list([{"id": i, "messages": c} for i, c in enumerate(CHATS)])
    table.to_json("chats.jsonl", force_ascii=False)
    table.to_parquet("chats.parquet")
    table.save_to_disk("saved")
    shutil.move("saved/data-00000-of-00001.arrow", "chats.arrow")
    shutil.rmtree("saved")
    json_columns()


def json_columns() -> None:
    """Columns of the type JSON, also within a list and an object."""
    rows = [{"prompt": "Q", "completion": answer, "tags": [answer, {"a": None}],
             "about": {"value": answer, "plain": '"x"'}} for answer in ("Paris", 7, {"b": [1.5]})]
    text, any_value = datasets.Value("string"), datasets.Json()
    table = datasets.Dataset.from_list(rows, features=datasets.Features(
        prompt=text, completion=any_value, tags=datasets.List(any_value),
        about={"value": any_value, "plain": text}))
    for name, part in ("json", table), ("empty", table.filter(lambda row: False)):
        part.to_parquet(f"{name}.parquet")
        with pyarrow.ipc.new_stream(f"{name}.arrow", table.data.schema) as writer:
            writer.write_table(table.data.table[: len(part)])


if __name__ == "__main__":
    main()
