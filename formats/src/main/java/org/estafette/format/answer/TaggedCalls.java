package org.estafette.format.answer;

import static org.estafette.format.answer.Specimens.KEY;
import static org.estafette.format.answer.Specimens.NUMBER;
import static org.estafette.format.answer.Specimens.NUMBER_KEY;
import static org.estafette.format.answer.Specimens.VALUE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Arguments that each stand between tags, without quotes, as in Qwen3.5 and GLM.
 *
 * @param opening what comes before a value, with the groups "key" and "text"
 * @param typed whether the group "text" is found only before strings
 */
record TaggedCalls(Pattern opening, Markup closing, boolean typed) implements CallSyntax {
  /** The syntax of a specimen whose first argument begins at an index. */
  static Optional<CallSyntax> learn(String specimen, int at) {
    Markup beforeKey = new Markup(Specimens.before(KEY, specimen.substring(at)));
    Markup beforeText = new Markup(Specimens.between(KEY, VALUE, specimen));
    Markup beforeOther = new Markup(Specimens.between(NUMBER_KEY, NUMBER, specimen));
    String between = Specimens.between(VALUE, NUMBER_KEY, specimen);
    if (!beforeKey.ends(between)) {
      return Optional.empty();
    }
    String opening =
        Texts.format(
            "\\s*+%s(?<key>[^<>\"]++)(?:(?<text>%s)|%s)",
            beforeKey.regex(), beforeText.regex(), beforeOther.regex());
    return Optional.of(
        new TaggedCalls(
            Pattern.compile(opening),
            new Markup(beforeKey.removedFromEnd(between)),
            !beforeText.regex().equals(beforeOther.regex())));
  }

  @Override
  public @Nullable Read read(String text, int at, String name, ToolSchemas tools) {
    ObjectNode arguments = JsonNodeFactory.instance.objectNode();
    Matcher open = opening.matcher(text);
    Matcher close = closing.in(text);
    int end = at;
    while (open.region(end, text.length()).lookingAt()) {
      if (!close.find(open.end())) {
        return null;
      }
      String key = open.group("key").strip();
      String written = text.substring(open.end(), close.start()).strip();
      boolean isText = typed ? open.group("text") != null : tools.isText(name, key);
      JsonNode value = isText ? null : LiteralReader.whole(written);
      arguments.set(key, value == null || value.isTextual() ? new TextNode(written) : value);
      end = close.end();
    }
    return new Read(new ToolCall(name, arguments), end);
  }
}
