package org.estafette.actor.tokenizer.jinja;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.estafette.actor.tokenizer.jinja.Lexer.Kind;
import org.estafette.actor.tokenizer.jinja.Lexer.Token;
import org.estafette.actor.tokenizer.jinja.Statement.Flow;
import org.jspecify.annotations.Nullable;

/** Parses a template's statements. */
final class StatementParser {
  private final TokenReader tokens;
  private final ExpressionParser expressions;

  StatementParser(List<Token> tokens) {
    this.tokens = new TokenReader(tokens);
    this.expressions = new ExpressionParser(this.tokens);
  }

  /** The whole template. */
  Statement all() {
    return block(Set.of());
  }

  /** Parses statements up to one of these keywords, without consuming it. */
  private Statement block(Set<String> ends) {
    List<Statement> statements = new ArrayList<>();
    while (!tokens.isDone()) {
      Token next = tokens.next();
      if (next.kind() == Kind.TEXT) {
        statements.add((scope, out) -> {
          out.append(next.text());
          return Flow.NEXT;
        });
      } else if (next.text().equals("{{")) {
        Expression value = expressions.expression();
        statements.add((scope, out) -> {
          out.append(Values.text(value.evaluate(scope)));
          return Flow.NEXT;
        });
        end();
      } else if (ends.contains(tokens.peek().text())) {
        return sequence(statements);
      } else {
        statements.add(statement());
      }
    }
    if (!ends.isEmpty()) {
      throw tokens.error("expected one of " + ends);
    }
    return sequence(statements);
  }

  private static Statement sequence(List<Statement> statements) {
    return (scope, out) -> {
      for (Statement statement : statements) {
        Flow flow = statement.run(scope, out);
        if (flow != Flow.NEXT) {
          return flow;
        }
      }
      return Flow.NEXT;
    };
  }

  private void end() {
    if (tokens.next().kind() != Kind.END) {
      throw tokens.error("expected the end of the tag");
    }
  }

  private Statement statement() {
    String word = tokens.name();
    return switch (word) {
      case "if" -> condition();
      case "for" -> loop();
      case "set" -> set();
      case "macro" -> macro();
      case "break" -> jump(Flow.BREAK);
      case "continue" -> jump(Flow.CONTINUE);
      // Marks the assistant's text for training; it does not affect rendering.
      case "generation" -> {
        end();
        Statement body = block(Set.of("endgeneration"));
        tokens.next();
        end();
        yield body;
      }
      default -> throw tokens.error("unknown tag: " + word);
    };
  }

  private Statement jump(Flow flow) {
    end();
    return (scope, out) -> flow;
  }

  private Statement condition() {
    Expression condition = expressions.expression();
    end();
    Statement then = block(Set.of("elif", "else", "endif"));
    Statement otherwise = (scope, out) -> Flow.NEXT;
    if (tokens.take("elif")) {
      otherwise = condition();
    } else {
      if (tokens.take("else")) {
        end();
        otherwise = block(Set.of("endif"));
      }
      tokens.expect("endif");
      end();
    }
    Statement other = otherwise;
    return (scope, out) ->
        (Values.isTrue(condition.evaluate(scope)) ? then : other).run(scope, out);
  }

  private Statement loop() {
    List<String> names = names();
    tokens.expect("in");
    Expression values = expressions.or();
    Expression wanted = tokens.take("if") ? expressions.expression() : scope -> true;
    end();
    Statement body = block(Set.of("else", "endfor"));
    Statement none = (scope, out) -> Flow.NEXT;
    if (tokens.take("else")) {
      end();
      none = block(Set.of("endfor"));
    }
    tokens.expect("endfor");
    end();
    Statement otherwise = none;
    return (scope, out) -> {
      List<@Nullable Object> all = new ArrayList<>();
      for (Object value : Values.elements(values.evaluate(scope))) {
        Scope inner = new Scope(scope);
        assign(names, value, inner);
        if (Values.isTrue(wanted.evaluate(inner))) {
          all.add(value);
        }
      }
      for (int i = 0; i < all.size(); i++) {
        Scope inner = new Scope(scope);
        assign(names, all.get(i), inner);
        inner.set("loop", position(all, i));
        if (body.run(inner, out) == Flow.BREAK) {
          break;
        }
      }
      return all.isEmpty() ? otherwise.run(scope, out) : Flow.NEXT;
    };
  }

  private static Map<String, @Nullable Object> position(List<@Nullable Object> all, int i) {
    Map<String, @Nullable Object> loop = new HashMap<>();
    loop.put("index0", (long) i);
    loop.put("index", i + 1L);
    loop.put("revindex0", all.size() - i - 1L);
    loop.put("revindex", (long) all.size() - i);
    loop.put("first", i == 0);
    loop.put("last", i == all.size() - 1);
    loop.put("length", (long) all.size());
    loop.put("previtem", i > 0 ? all.get(i - 1) : new Undefined("previtem"));
    loop.put("nextitem", i + 1 < all.size() ? all.get(i + 1) : new Undefined("nextitem"));
    return loop;
  }

  private List<String> names() {
    List<String> names = new ArrayList<>(List.of(tokens.name()));
    while (tokens.take(",")) {
      names.add(tokens.name());
    }
    return names;
  }

  private static void assign(List<String> names, @Nullable Object value, Scope scope) {
    if (names.size() == 1) {
      scope.set(names.getFirst(), value);
      return;
    }
    List<@Nullable Object> parts = Values.elements(value);
    for (int i = 0; i < names.size(); i++) {
      scope.set(names.get(i), parts.get(i));
    }
  }

  private Statement set() {
    List<String> names = names();
    String attribute = tokens.take(".") ? tokens.name() : "";
    if (tokens.take("=")) {
      Expression value = expressions.expression();
      end();
      return (scope, out) -> {
        set(names, attribute, value.evaluate(scope), scope);
        return Flow.NEXT;
      };
    }
    end();
    Statement body = block(Set.of("endset"));
    tokens.next();
    end();
    return (scope, out) -> {
      StringBuilder text = new StringBuilder();
      body.run(new Scope(scope), text);
      set(names, attribute, text.toString(), scope);
      return Flow.NEXT;
    };
  }

  private static void set(
      List<String> names, String attribute, @Nullable Object value, Scope scope) {
    if (attribute.isEmpty()) {
      assign(names, value, scope);
    } else if (scope.get(names.getFirst()) instanceof Namespace namespace) {
      namespace.put(attribute, value);
    } else {
      throw Values.typeError("a namespace", scope.get(names.getFirst()));
    }
  }

  private Statement macro() {
    String name = tokens.name();
    Map<String, Expression> parameters = new LinkedHashMap<>();
    tokens.expect("(");
    while (!tokens.take(")")) {
      String parameter = tokens.name();
      Expression undefined = scope -> new Undefined(parameter);
      parameters.put(parameter, tokens.take("=") ? expressions.expression() : undefined);
      if (!tokens.peek().is(")")) {
        tokens.expect(",");
      }
    }
    end();
    Statement body = block(Set.of("endmacro"));
    tokens.next();
    end();
    return (scope, out) -> {
      Function call =
          (arguments, named) -> {
            Scope inner = new Scope(scope);
            int i = 0;
            for (Map.Entry<String, Expression> parameter : parameters.entrySet()) {
              String key = parameter.getKey();
              inner.set(
                  key,
                  i < arguments.size()
                      ? arguments.get(i)
                      : named.containsKey(key)
                          ? named.get(key)
                          : parameter.getValue().evaluate(scope));
              i++;
            }
            StringBuilder text = new StringBuilder();
            body.run(inner, text);
            return text.toString();
          };
      scope.set(name, call);
      return Flow.NEXT;
    };
  }
}
