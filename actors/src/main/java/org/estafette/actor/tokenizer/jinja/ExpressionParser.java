package org.estafette.actor.tokenizer.jinja;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import org.estafette.actor.tokenizer.jinja.Lexer.Kind;
import org.estafette.actor.tokenizer.jinja.Lexer.Token;
import org.jspecify.annotations.Nullable;

/** A recursive-descent parser with one method per precedence level, lowest first. */
final class ExpressionParser {
  private final TokenReader tokens;

  ExpressionParser(TokenReader tokens) {
    this.tokens = tokens;
  }

  /** Arguments of a call. */
  private record Arguments(List<Expression> positional, Map<String, Expression> named) {
    List<@Nullable Object> evaluatePositional(Scope scope) {
      List<@Nullable Object> values = new ArrayList<>();
      positional.forEach(argument -> values.add(argument.evaluate(scope)));
      return values;
    }

    Map<String, @Nullable Object> evaluateNamed(Scope scope) {
      Map<String, @Nullable Object> values = new LinkedHashMap<>();
      named.forEach((name, argument) -> values.put(name, argument.evaluate(scope)));
      return values;
    }
  }

  /** Any expression, including {@code a if b else c}. */
  Expression expression() {
    Expression value = or();
    if (!tokens.take("if")) {
      return value;
    }
    Expression condition = or();
    Expression other = tokens.take("else") ? expression() : scope -> new Undefined("else");
    return scope ->
        Values.isTrue(condition.evaluate(scope)) ? value.evaluate(scope) : other.evaluate(scope);
  }

  /** An expression without a trailing {@code if}, which in a for loop is the loop's filter. */
  Expression or() {
    Expression left = and();
    while (tokens.take("or")) {
      Expression a = left;
      Expression b = and();
      left = scope -> Values.isTrue(a.evaluate(scope)) ? a.evaluate(scope) : b.evaluate(scope);
    }
    return left;
  }

  private Expression and() {
    Expression left = not();
    while (tokens.take("and")) {
      Expression a = left;
      Expression b = not();
      left = scope -> Values.isTrue(a.evaluate(scope)) ? b.evaluate(scope) : a.evaluate(scope);
    }
    return left;
  }

  private Expression not() {
    if (tokens.take("not")) {
      Expression value = not();
      return scope -> !Values.isTrue(value.evaluate(scope));
    }
    return comparison();
  }

  private Expression comparison() {
    Expression left = sum();
    while (true) {
      Expression a = left;
      if (tokens.peek().is("not") && tokens.peek(1).is("in")) {
        tokens.next();
        tokens.next();
        Expression b = sum();
        left = scope -> !Values.contains(b.evaluate(scope), a.evaluate(scope));
      } else if (tokens.take("in")) {
        Expression b = sum();
        left = scope -> Values.contains(b.evaluate(scope), a.evaluate(scope));
      } else if (tokens.peek().kind() == Kind.OPERATOR
          && tokens.peek().text().matches("==|!=|<=?|>=?")) {
        String operator = tokens.next().text();
        Expression b = sum();
        left = scope -> Values.compare(operator, a.evaluate(scope), b.evaluate(scope));
      } else {
        return left;
      }
    }
  }

  private Expression sum() {
    return chain(this::concatenation, Map.of("+", Values::add, "-", Values::subtract));
  }

  private Expression concatenation() {
    return chain(this::product, Map.of("~", (a, b) -> Values.text(a) + Values.text(b)));
  }

  private Expression product() {
    return chain(
        this::unary,
        Map.of(
            "*", Values::multiply,
            "/", (a, b) -> Values.number(a) / Values.number(b),
            "//", (a, b) -> Math.floorDiv(Values.integer(a), Values.integer(b)),
            "%", (a, b) -> Math.floorMod(Values.integer(a), Values.integer(b))));
  }

  private Expression chain(
      Supplier<Expression> next, Map<String, BinaryOperator<@Nullable Object>> operators) {
    Expression left = next.get();
    while (tokens.peek().kind() == Kind.OPERATOR && operators.containsKey(tokens.peek().text())) {
      BinaryOperator<@Nullable Object> operator =
          Objects.requireNonNull(operators.get(tokens.next().text()));
      Expression a = left;
      Expression b = next.get();
      left = scope -> operator.apply(a.evaluate(scope), b.evaluate(scope));
    }
    return left;
  }

  private Expression unary() {
    if (tokens.take("-")) {
      Expression value = unary();
      return scope -> Values.subtract(0L, value.evaluate(scope));
    }
    Expression value = postfix(primary());
    while (true) {
      Expression operand = value;
      if (tokens.take("|")) {
        String filter = tokens.name();
        Arguments arguments =
            tokens.peek().is("(") ? arguments() : new Arguments(List.of(), Map.of());
        value =
            scope ->
                Filters.apply(
                    filter,
                    operand.evaluate(scope),
                    arguments.evaluatePositional(scope),
                    arguments.evaluateNamed(scope));
      } else if (tokens.take("is")) {
        boolean negated = tokens.take("not");
        String test = tokens.next().text();
        Arguments arguments = testArguments();
        value =
            scope ->
                negated
                    != Tests.holds(
                        test, operand.evaluate(scope), arguments.evaluatePositional(scope));
      } else {
        return value;
      }
    }
  }

  /** The parentheses around a test's argument are optional. */
  private Arguments testArguments() {
    Token next = tokens.peek();
    if (next.is("(")) {
      return arguments();
    }
    boolean value = next.kind() == Kind.STRING || next.kind() == Kind.NUMBER;
    return new Arguments(value ? List.of(primary()) : List.of(), Map.of());
  }

  private Expression postfix(Expression primary) {
    Expression value = primary;
    while (true) {
      Expression operand = value;
      if (tokens.take(".")) {
        String name = tokens.next().text();
        value = scope -> Members.attribute(operand.evaluate(scope), name);
      } else if (tokens.take("[")) {
        value = index(operand);
      } else if (tokens.peek().is("(")) {
        int line = tokens.peek().line();
        Arguments arguments = arguments();
        value = scope -> call(operand.evaluate(scope), arguments, scope, line);
      } else {
        return value;
      }
    }
  }

  private static @Nullable Object call(
      @Nullable Object function, Arguments arguments, Scope scope, int line) {
    if (function instanceof Function f) {
      return f.call(arguments.evaluatePositional(scope), arguments.evaluateNamed(scope));
    }
    throw new IllegalArgumentException(
        "line "
            + line
            + " of the template: "
            + (function instanceof Undefined u ? u.name() : Values.text(function))
            + " cannot be called");
  }

  /** An index or a slice. */
  private Expression index(Expression operand) {
    List<@Nullable Expression> bounds = new ArrayList<>();
    bounds.add(null);
    while (!tokens.take("]")) {
      if (tokens.take(":")) {
        bounds.add(null);
      } else {
        bounds.set(bounds.size() - 1, expression());
      }
    }
    if (bounds.size() == 1) {
      Expression key = bounds.getFirst();
      if (key == null) {
        throw tokens.error("expected an index");
      }
      return scope -> Members.item(operand.evaluate(scope), key.evaluate(scope));
    }
    return scope -> {
      List<@Nullable Object> values = new ArrayList<>();
      for (Expression bound : bounds) {
        values.add(bound == null ? null : bound.evaluate(scope));
      }
      return Members.slice(operand.evaluate(scope), values);
    };
  }

  private Arguments arguments() {
    List<Expression> positional = new ArrayList<>();
    Map<String, Expression> named = new LinkedHashMap<>();
    tokens.expect("(");
    while (!tokens.take(")")) {
      if (tokens.peek().kind() == Kind.NAME && tokens.peek(1).is("=")) {
        String name = tokens.name();
        tokens.expect("=");
        named.put(name, expression());
      } else {
        positional.add(expression());
      }
      if (!tokens.peek().is(")")) {
        tokens.expect(",");
      }
    }
    return new Arguments(positional, named);
  }

  private Expression primary() {
    Token token = tokens.next();
    switch (token.kind()) {
      case STRING -> {
        StringBuilder text = new StringBuilder(token.text());
        while (tokens.peek().kind() == Kind.STRING) {
          text.append(tokens.next().text());
        }
        return scope -> text.toString();
      }
      case NUMBER -> {
        Object number =
            token.text().contains(".")
                ? (Object) Double.valueOf(token.text())
                : (Object) Long.valueOf(token.text());
        return scope -> number;
      }
      case NAME -> {
        return switch (token.text()) {
          case "true", "True" -> scope -> true;
          case "false", "False" -> scope -> false;
          case "none", "None" -> scope -> null;
          default -> scope -> scope.get(token.text());
        };
      }
      default -> {
        return brackets(token);
      }
    }
  }

  private Expression brackets(Token open) {
    if (open.is("(")) {
      Expression first = expression();
      if (!tokens.peek().is(",")) {
        tokens.expect(")");
        return first;
      }
      tokens.next();
      return list(new ArrayList<>(List.of(first)), ")");
    }
    if (open.is("[")) {
      return list(new ArrayList<>(), "]");
    }
    if (open.is("{")) {
      Map<Expression, Expression> entries = new LinkedHashMap<>();
      while (!tokens.take("}")) {
        Expression key = expression();
        tokens.expect(":");
        entries.put(key, expression());
        if (!tokens.peek().is("}")) {
          tokens.expect(",");
        }
      }
      return scope -> {
        Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
        entries.forEach((key, value) -> map.put(key.evaluate(scope), value.evaluate(scope)));
        return map;
      };
    }
    throw new IllegalArgumentException(
        "line " + open.line() + " of the template: unexpected " + open.text());
  }

  private Expression list(List<Expression> elements, String end) {
    while (!tokens.take(end)) {
      elements.add(expression());
      if (!tokens.peek().is(end)) {
        tokens.expect(",");
      }
    }
    return scope -> {
      List<@Nullable Object> list = new ArrayList<>();
      elements.forEach(element -> list.add(element.evaluate(scope)));
      return list;
    };
  }
}
