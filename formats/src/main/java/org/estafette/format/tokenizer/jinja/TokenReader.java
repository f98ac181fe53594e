package org.estafette.format.tokenizer.jinja;

import java.util.List;
import org.estafette.format.tokenizer.jinja.Lexer.Kind;
import org.estafette.format.tokenizer.jinja.Lexer.Token;

/** A cursor over the tokens of a template. */
final class TokenReader {
  private final List<Token> tokens;
  private int at;

  TokenReader(List<Token> tokens) {
    this.tokens = tokens;
  }

  boolean isDone() {
    return at == tokens.size();
  }

  Token peek() {
    return peek(0);
  }

  Token peek(int ahead) {
    return at + ahead < tokens.size()
        ? tokens.get(at + ahead)
        : new Token(Kind.END, "the end", tokens.isEmpty() ? 1 : tokens.getLast().line());
  }

  Token next() {
    Token token = peek();
    at++;
    return token;
  }

  /** Takes the next token if it is this operator or name. */
  boolean take(String text) {
    boolean found = peek().is(text);
    at += found ? 1 : 0;
    return found;
  }

  void expect(String text) {
    if (!take(text)) {
      throw error("expected " + text);
    }
  }

  /** Reads elements with commas between them, and then the closing bracket. */
  void separated(String closing, Runnable element) {
    while (!take(closing)) {
      element.run();
      if (!peek().is(closing)) {
        expect(",");
      }
    }
  }

  String name() {
    if (peek().kind() != Kind.NAME) {
      throw error("expected a name");
    }
    return next().text();
  }

  IllegalArgumentException error(String what) {
    return new IllegalArgumentException(
        "line " + peek().line() + " of the template, at \"" + peek().text() + "\": " + what);
  }
}
