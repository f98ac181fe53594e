"""Rewards for the tasks of make.py."""


def animals(completions: list[str], animal: list[bool], **_: object) -> list[float]:
    """The story goes on with "The" after an animal, and with "It" after a thing."""
    return [
        float(text.split()[:1] == ["The" if alive else "It"])
        for text, alive in zip(completions, animal)
    ]


def pronouns(completions: list[str], pronoun: list[str], **_: object) -> list[float]:
    """The story has the pronoun of the child who got the thing, and not the other one."""
    return [
        float({"he", "she"}.intersection(text.lower().split()) == {right})
        for text, right in zip(completions, pronoun)
    ]


def reversal(
    completions: list[list[dict[str, str]]], answer: list[str], **_: object
) -> list[float]:
    """The task's own function in reasoning-gym, which gives partial credit."""
    import reasoning_gym  # type: ignore[import-not-found,import-untyped,unused-ignore]

    score = reasoning_gym.get_score_answer_fn("word_sequence_reversal")
    return [
        score(messages[-1]["content"].strip(), {"answer": right})
        for messages, right in zip(completions, answer)
    ]
