package org.estafette.format.tokenizer.jinja;

import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A Jinja template with {@code trim_blocks} and {@code lstrip_blocks}, as in Hugging Face's
 * transformers: lines that hold only a block tag produce no output.
 */
public final class Template {
  private final Statement body;

  private Template(Statement body) {
    this.body = body;
  }

  /**
   * Parses a template.
   *
   * @throws IllegalArgumentException with the line, if it uses something unknown
   */
  public static Template of(String source) {
    return new Template(new StatementParser(new Lexer(source).tokens()).all());
  }

  /**
   * Renders the template, and notes the places of its {@code generation} blocks.
   *
   * @param variables strings, numbers, booleans, null, lists, maps and {@link Function}s
   * @throws IllegalArgumentException if the template rejects them, or an operation is invalid
   */
  public Rendering rendering(Map<String, ?> variables) {
    StringBuilder out = new StringBuilder();
    GeneratedTexts generated = new GeneratedTexts(out);
    VariableScope scope = Globals.scope();
    scope.set(GeneratedTexts.NAME, generated);
    variables.forEach((name, value) -> scope.set(name, value(value)));
    try {
      body.run(scope, out);
    } catch (StackOverflowError e) {
      throw new IllegalArgumentException("a macro of the template calls itself without end", e);
    }
    return generated.rendering();
  }

  /** A caller's value in the types that templates calculate with. */
  static @Nullable Object value(@Nullable Object given) {
    return switch (given) {
      case Integer n -> n.longValue();
      case BigInteger n when n.bitLength() < Long.SIZE -> n.longValue();
      case Float n -> n.doubleValue();
      case List<?> list -> list.stream().map(Template::value).toList();
      case Map<?, ?> map -> {
        Map<@Nullable Object, @Nullable Object> copy = new LinkedHashMap<>();
        map.forEach((key, value) -> copy.put(value(key), value(value)));
        yield copy;
      }
      case null, default -> given;
    };
  }
}
