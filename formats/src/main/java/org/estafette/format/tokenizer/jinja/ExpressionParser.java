package org.estafette.format.tokenizer.jinja;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.estafette.format.tokenizer.jinja.Lexer.Kind;
import org.estafette.format.tokenizer.jinja.Lexer.Token;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/** A recursive-descent parser with one method per precedence level, lowest first. */
record ExpressionParser(TokenReader tokens) {
  /**
   * Arguments of a call.
   *
   * @param named each evaluates to a map of keyword arguments
   */
  private record Call(List<Expression> positional, List<Expression> named) {
    List<@Nullable Object> evaluatePositional(VariableScope scope) {
      return evaluate(positional, scope);
    }

    Map<String, @Nullable Object> evaluateNamed(VariableScope scope) {
      Map<String, @Nullable Object> values = new LinkedHashMap<>();
      for (Expression some : named) {
        Values.map(some.evaluate(scope))
            .forEach((name, value) -> values.put(Values.string(name), value));
      }
      return values;
    }
  }

  /** An expression, or a tuple without parentheses. */
  Expression tuple() {
    return tuple(this::expression);
  }

  /** As {@link #tuple()}, without a trailing {@code if}, which in a for loop is its filter. */
  Expression loopValues() {
    return tuple(this::or);
  }

  private Expression tuple(Supplier<Expression> element) {
    Expression first = element.get();
    if (!tokens.peek().is(",")) {
      return first;
    }
    List<Expression> elements = new ArrayList<>(List.of(first));
    while (tokens.take(",") && !tokens.peek().is(")") && tokens.peek().kind() != Kind.END) {
      elements.add(element.get());
    }
    return scope -> new Tuple(evaluate(elements, scope));
  }

  private static List<@Nullable Object> evaluate(List<Expression> elements, VariableScope scope) {
    List<@Nullable Object> values = new ArrayList<>();
    elements.forEach(element -> values.add(element.evaluate(scope)));
    return values;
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

  private Expression or() {
    return shortCircuit("or", this::and, true);
  }

  private Expression and() {
    return shortCircuit("and", this::not, false);
  }

  /** As in Python, this gives the first operand with the deciding truth, or else the last. */
  private Expression shortCircuit(String word, Supplier<Expression> next, boolean deciding) {
    Expression left = next.get();
    while (tokens.take(word)) {
      Expression a = left;
      Expression b = next.get();
      left =
          scope -> {
            Object value = a.evaluate(scope);
            return Values.isTrue(value) == deciding ? value : b.evaluate(scope);
          };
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

  /** As in Python, {@code a < b < c} means {@code a < b and b < c}. */
  private Expression comparison() {
    Expression first = sum();
    List<Map.Entry<String, Expression>> rest = new ArrayList<>();
    for (String operator = comparator(); !operator.isEmpty(); operator = comparator()) {
      rest.add(Map.entry(operator, sum()));
    }
    if (rest.isEmpty()) {
      return first;
    }
    return scope -> {
      Object left = first.evaluate(scope);
      for (Map.Entry<String, Expression> next : rest) {
        Object right = next.getValue().evaluate(scope);
        if (!Values.compare(next.getKey(), left, right)) {
          return false;
        }
        left = right;
      }
      return true;
    };
  }

  /** Takes the operator of a comparison; empty if none follows. */
  private String comparator() {
    if (tokens.peek(1).is("in") && tokens.take("not")) {
      tokens.next();
      return "not in";
    }
    return Stream.of("==", "!=", "<", "<=", ">", ">=", "in").anyMatch(tokens.peek()::is)
        ? tokens.next().text()
        : "";
  }

  private Expression sum() {
    return chain(this::concatenation, Map.of("+", Arithmetic::add, "-", Arithmetic::subtract));
  }

  private Expression concatenation() {
    return chain(this::product, Map.of("~", (a, b) -> Values.text(a) + Values.text(b)));
  }

  private Expression product() {
    return chain(
        this::power,
        Map.of(
            "*", Arithmetic::multiply,
            "/", Arithmetic::divide,
            "//", Arithmetic::floorDivide,
            "%", Arithmetic::remainder));
  }

  private Expression power() {
    return chain(() -> filtered(unary()), Map.of("**", Arithmetic::power));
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

  /** A sign binds more tightly than a filter. */
  private Expression unary() {
    if (!tokens.peek().is("-") && !tokens.peek().is("+")) {
      return postfix(primary());
    }
    long sign = tokens.next().is("-") ? -1 : 1;
    Expression value = unary();
    return scope -> Arithmetic.multiply(Arithmetic.subtract(value.evaluate(scope), 0L), sign);
  }

  /** The value after the filters and tests that follow, if any. */
  Expression filtered(Expression first) {
    Expression value = first;
    while (tokens.peek().is("|") || tokens.peek().is("is")) {
      value = tokens.next().is("|") ? filter(value) : test(value);
    }
    return value;
  }

  /** One filter, from its name on. */
  Expression filter(Expression operand) {
    String name = tokens.name();
    Call call = tokens.peek().is("(") ? arguments() : new Call(List.of(), List.of());
    return scope ->
        Filters.apply(
            name,
            operand.evaluate(scope),
            call.evaluatePositional(scope),
            call.evaluateNamed(scope));
  }

  private Expression test(Expression operand) {
    boolean negated = tokens.take("not");
    String name = tokens.name();
    Call call = testArguments();
    return scope ->
        negated
            != Tests.holds(
                name,
                operand.evaluate(scope),
                call.evaluatePositional(scope),
                call.evaluateNamed(scope));
  }

  /** The parentheses around a test's argument are optional. */
  private Call testArguments() {
    Token next = tokens.peek();
    if (next.is("(")) {
      return arguments();
    }
    boolean value =
        switch (next.kind()) {
          case STRING, NUMBER -> true;
          case NAME -> Stream.of("else", "or", "and", "if").noneMatch(next::is);
          default -> next.is("[") || next.is("{");
        };
    return new Call(value ? List.of(postfix(primary())) : List.of(), List.of());
  }

  private Expression postfix(Expression primary) {
    Expression value = primary;
    while (true) {
      Expression operand = value;
      if (tokens.take(".")) {
        Token name = tokens.next();
        value =
            name.kind() == Kind.NUMBER
                ? scope -> Members.item(operand.evaluate(scope), Long.valueOf(name.text()))
                : scope -> Members.attribute(operand.evaluate(scope), name.text());
      } else if (tokens.take("[")) {
        value = index(operand);
      } else if (tokens.peek().is("(")) {
        int line = tokens.peek().line();
        Call arguments = arguments();
        value = scope -> call(operand.evaluate(scope), arguments, scope, line);
      } else {
        return value;
      }
    }
  }

  private static @Nullable Object call(
      @Nullable Object function, Call arguments, VariableScope scope, int line) {
    if (function instanceof Function f) {
      return f.call(arguments.evaluatePositional(scope), arguments.evaluateNamed(scope));
    }
    throw new IllegalArgumentException(
        Texts.format(
            "line %s of the template: %s cannot be called",
            line, function instanceof Undefined u ? u.name() : Values.text(function)));
  }

  /** An index or a slice. */
  private Expression index(Expression operand) {
    if (tokens.take("]")) {
      throw tokens.error("expected an index");
    }
    Expression omitted = _ -> null;
    List<Expression> bounds = new ArrayList<>(List.of(omitted));
    while (!tokens.take("]")) {
      if (tokens.take(":")) {
        bounds.add(omitted);
      } else {
        bounds.set(bounds.size() - 1, tuple());
      }
    }
    if (bounds.size() == 1) {
      return scope -> Members.item(operand.evaluate(scope), bounds.getFirst().evaluate(scope));
    }
    return scope -> {
      List<@Nullable Object> values = evaluate(bounds, scope);
      return Members.slice(operand.evaluate(scope), values);
    };
  }

  private Call arguments() {
    List<Expression> positional = new ArrayList<>();
    List<Expression> named = new ArrayList<>();
    tokens.expect("(");
    tokens.separated(
        ")",
        () -> {
          if (tokens.peek().kind() == Kind.NAME && tokens.peek(1).is("=")) {
            String name = tokens.name();
            tokens.expect("=");
            Expression value = expression();
            named.add(scope -> Collections.singletonMap(name, value.evaluate(scope)));
          } else if (tokens.take("**")) {
            named.add(expression());
          } else {
            positional.add(expression());
          }
        });
    return new Call(positional, named);
  }

  private Expression primary() {
    Token token = tokens.next();
    return switch (token.kind()) {
      case STRING -> {
        StringBuilder text = new StringBuilder(token.text());
        while (tokens.peek().kind() == Kind.STRING) {
          text.append(tokens.next().text());
        }
        yield scope -> text.toString();
      }
      case NUMBER -> {
        String digits = token.text().replace("_", "");
        Object number =
            Template.value(
                digits.matches("\\d+") ? new BigInteger(digits) : Double.valueOf(digits));
        yield scope -> number;
      }
      case NAME ->
          switch (token.text()) {
            case "true", "True" -> scope -> true;
            case "false", "False" -> scope -> false;
            case "none", "None" -> scope -> null;
            case "varargs", "kwargs", "caller" -> throw Values.unsupported(token.text());
            default -> scope -> scope.get(token.text());
          };
      default -> brackets(token);
    };
  }

  private Expression brackets(Token open) {
    if (open.is("(")) {
      Expression value = tokens.peek().is(")") ? scope -> new Tuple(List.of()) : tuple();
      tokens.expect(")");
      return value;
    }
    if (open.is("[")) {
      List<Expression> elements = new ArrayList<>();
      tokens.separated("]", () -> elements.add(expression()));
      return scope -> evaluate(elements, scope);
    }
    if (open.is("{")) {
      List<Map.Entry<Expression, Expression>> entries = new ArrayList<>();
      tokens.separated(
          "}",
          () -> {
            Expression key = expression();
            tokens.expect(":");
            entries.add(Map.entry(key, expression()));
          });
      return scope -> {
        Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
        entries.forEach(
            e -> map.put(Values.key(e.getKey().evaluate(scope)), e.getValue().evaluate(scope)));
        return map;
      };
    }
    throw new IllegalArgumentException(
        "line " + open.line() + " of the template: unexpected " + open.text());
  }
}
