package org.estafette.actor.tokenizer.jinja;

import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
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
   * Renders the template.
   *
   * @param variables strings, numbers, booleans, lists, maps and {@link Function}s
   * @throws IllegalArgumentException if the template rejects them, or an operation is invalid
   */
  public String render(Map<String, ?> variables) {
    StringBuilder out = new StringBuilder();
    Scope scope = new Scope(null);
    scope.set("namespace", (Function) (arguments, named) -> new Namespace(named));
    scope.set("range", (Function) (arguments, named) -> range(arguments));
    variables.forEach(scope::set);
    body.run(scope, out);
    return out.toString();
  }

  private static List<Long> range(List<@Nullable Object> arguments) {
    long from = arguments.size() > 1 ? Values.integer(arguments.getFirst()) : 0;
    long to = Values.integer(arguments.get(arguments.size() > 1 ? 1 : 0));
    return LongStream.range(from, Math.min(to, from + 100_000)).boxed().toList();
  }
}
