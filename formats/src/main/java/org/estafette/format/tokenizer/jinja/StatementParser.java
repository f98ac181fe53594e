package org.estafette.format.tokenizer.jinja;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.estafette.format.tokenizer.jinja.Lexer.Kind;
import org.estafette.format.tokenizer.jinja.Lexer.Token;
import org.estafette.format.tokenizer.jinja.Statement.Flow;
import org.jspecify.annotations.Nullable;

/** Parses a template's statements. */
final class StatementParser {
  /** Holds the text of a block for its filters; no template can spell this name. */
  private static final String BODY = "the block";

  private final TokenReader tokens;
  private final ExpressionParser expressions;

  StatementParser(List<Token> tokens) {
    this.tokens = new TokenReader(tokens);
    this.expressions = new ExpressionParser(this.tokens);
  }

  Statement all() {
    return block(Set.of());
  }

  /** Parses statements up to one of these keywords, without consuming it. */
  private Statement block(Set<String> ends) {
    List<Statement> statements = new ArrayList<>();
    while (!tokens.isDone()) {
      Token next = tokens.next();
      if (next.kind() == Kind.TEXT) {
        statements.add(printing(_ -> next.text()));
      } else if (next.text().equals("{{")) {
        statements.add(printing(expressions.tuple()));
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
    if (tokens.peek().kind() != Kind.END) {
      throw tokens.error("expected the end of the tag");
    }
    tokens.next();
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
      case "filter" -> filter();
      // Marks the assistant's text for training. Like a macro, it keeps its variables to itself.
      case "generation" -> {
        Statement body = body("endgeneration");
        yield (scope, out) ->
            ((GeneratedTexts) Objects.requireNonNull(scope.get(GeneratedTexts.NAME)))
                .run(body, new VariableScope(scope), out);
      }
      default -> throw tokens.error("unknown tag: " + word);
    };
  }

  /** The rest of a tag, the statements after it, and the closing tag. */
  private Statement body(String closing) {
    end();
    Statement body = block(Set.of(closing));
    tokens.next();
    end();
    return body;
  }

  /** The text of the block that follows, after the filters that come before it. */
  private Expression filteredBody(Expression filters, String closing) {
    Statement body = body(closing);
    return scope -> {
      VariableScope inner = new VariableScope(scope);
      StringBuilder text = new StringBuilder();
      if (body.run(inner, text) != Flow.NEXT) {
        throw Values.unsupported("break or continue before " + closing);
      }
      inner.set(BODY, text.toString());
      return filters.evaluate(inner);
    };
  }

  private Statement filter() {
    Expression filters = expressions.filtered(expressions.filter(scope -> scope.get(BODY)));
    return printing(filteredBody(filters, "endfilter"));
  }

  private static Statement printing(Expression value) {
    return (scope, out) -> {
      out.append(Values.text(value.evaluate(scope)));
      return Flow.NEXT;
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
    Statement other = tokens.take("elif") ? condition() : otherwise("endif");
    return (scope, out) ->
        (Values.isTrue(condition.evaluate(scope)) ? then : other).run(scope, out);
  }

  /** The block after {@code else} if there is one, and the closing tag. */
  private Statement otherwise(String closing) {
    Statement otherwise = (_, _) -> Flow.NEXT;
    if (tokens.take("else")) {
      end();
      otherwise = block(Set.of(closing));
    }
    tokens.expect(closing);
    end();
    return otherwise;
  }

  private Statement loop() {
    List<String> names = names();
    tokens.expect("in");
    Expression values = expressions.loopValues();
    Expression wanted = tokens.take("if") ? expressions.expression() : scope -> true;
    end();
    Statement body = block(Set.of("else", "endfor"));
    Statement otherwise = otherwise("endfor");
    return (scope, out) -> {
      List<@Nullable Object> all = new ArrayList<>();
      for (Object value : Values.elements(values.evaluate(scope))) {
        VariableScope inner = new VariableScope(scope);
        assign(names, value, inner);
        if (Values.isTrue(wanted.evaluate(inner))) {
          all.add(value);
        }
      }
      for (int i = 0; i < all.size(); i++) {
        VariableScope inner = new VariableScope(scope);
        assign(names, all.get(i), inner);
        inner.set("loop", position(all, i));
        if (body.run(inner, out) == Flow.BREAK) {
          break;
        }
      }
      return all.isEmpty() ? otherwise.run(new VariableScope(scope), out) : Flow.NEXT;
    };
  }

  private static Namespace position(List<@Nullable Object> all, int i) {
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
    loop.put("depth", 1L);
    loop.put("depth0", 0L);
    loop.put(
        "cycle",
        (Function)
            (values, named) ->
                Members.item(values, Arithmetic.remainder((long) i, (long) values.size())));
    loop.put("changed", Members.unsupported("loop.changed"));
    return new Namespace(loop);
  }

  private List<String> names() {
    boolean enclosed = tokens.take("(");
    List<String> names = new ArrayList<>(List.of(tokens.name()));
    while (tokens.take(",")) {
      names.add(tokens.name());
    }
    if (enclosed) {
      tokens.expect(")");
    }
    return names;
  }

  private static void assign(List<String> names, @Nullable Object value, VariableScope scope) {
    if (names.size() == 1) {
      scope.set(names.getFirst(), value);
      return;
    }
    List<@Nullable Object> parts = Values.elements(value);
    if (parts.size() != names.size()) {
      throw Values.typeError("values for " + String.join(", ", names), parts);
    }
    for (int i = 0; i < names.size(); i++) {
      scope.set(names.get(i), parts.get(i));
    }
  }

  private Statement set() {
    List<String> names = names();
    String attribute = tokens.take(".") ? tokens.name() : "";
    Expression value;
    if (tokens.take("=")) {
      value = expressions.tuple();
      end();
    } else {
      value = filteredBody(expressions.filtered(scope -> scope.get(BODY)), "endset");
    }
    return (scope, out) -> {
      set(names, attribute, value.evaluate(scope), scope);
      return Flow.NEXT;
    };
  }

  private static void set(
      List<String> names, String attribute, @Nullable Object value, VariableScope scope) {
    if (attribute.isEmpty()) {
      assign(names, value, scope);
    } else if (scope.get(names.getFirst()) instanceof Namespace namespace) {
      namespace.attributes().put(attribute, value);
    } else {
      throw Values.typeError("a namespace", scope.get(names.getFirst()));
    }
  }

  private Statement macro() {
    String name = tokens.name();
    Map<String, Expression> parameters = new LinkedHashMap<>();
    tokens.expect("(");
    tokens.separated(
        ")",
        () -> {
          String parameter = tokens.name();
          Expression undefined = scope -> new Undefined(parameter);
          parameters.put(parameter, tokens.take("=") ? expressions.expression() : undefined);
        });
    Statement body = body("endmacro");
    List<String> names = List.copyOf(parameters.keySet());
    return (scope, out) -> {
      Function call =
          (arguments, named) -> {
            VariableScope inner = new VariableScope(scope);
            Arguments given = new Arguments(name, arguments, named, names);
            parameters.forEach((key, otherwise) ->
                inner.set(key, given.has(key) ? given.get(key) : otherwise.evaluate(inner)));
            StringBuilder text = new StringBuilder();
            body.run(inner, text);
            return text.toString();
          };
      scope.set(name, call);
      return Flow.NEXT;
    };
  }
}
