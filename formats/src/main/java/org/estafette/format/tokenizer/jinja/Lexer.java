package org.estafette.format.tokenizer.jinja;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits a template into literal text and the tokens inside its tags. */
final class Lexer {
  enum Kind {
    /** Text outside tags. */
    TEXT,
    /** An opening delimiter: <code>{{</code> or <code>{%</code>. */
    BEGIN,
    /** A closing delimiter. */
    END,
    NAME,
    STRING,
    NUMBER,
    OPERATOR
  }

  /** A token; lines count from 1. */
  record Token(Kind kind, String text, int line) {
    boolean is(String operatorOrName) {
      return (kind == Kind.OPERATOR || kind == Kind.NAME) && text.equals(operatorOrName);
    }
  }

  private static final List<String> OPERATORS =
      List.of(
          "**", "//", "==", "!=", "<=", ">=", "+", "-", "*", "/", "%", "~", "<", ">", "=", "(", ")",
          "[", "]", "{", "}", ",", ".", ":", "|");

  private static final Pattern NUMBER =
      Pattern.compile("\\d+(_\\d+)*(\\.\\d+(_\\d+)*)?([eE][-+]?\\d+)?");

  /** Matches an index after a dot, as in {@code pairs.0.1}. */
  private static final Pattern INDEX = Pattern.compile("\\d+");

  private static final Pattern NAME = Pattern.compile("(?U)\\w+");

  /** What follows a backslash if it spells a character's number. */
  private static final Pattern NUMBERED =
      Pattern.compile("[0-7]{1,3}|x\\p{XDigit}{2}|u\\p{XDigit}{4}|U000\\p{XDigit}{5}");

  private final String source;
  private final List<Token> tokens = new ArrayList<>();
  private int at;

  /** The position up to which {@link #line} has counted. */
  private int counted;

  private int line = 1;

  /** Jinja reads all line ends as line feeds, even within strings, and drops the last one. */
  Lexer(String source) {
    String all = source.replace("\r\n", "\n").replace('\r', '\n');
    this.source = all.endsWith("\n") ? all.substring(0, all.length() - 1) : all;
  }

  List<Token> tokens() {
    int text = 0;
    for (int begin = begin(0); begin >= 0; begin = begin(text)) {
      char kind = source.charAt(begin + 1);
      char mark = begin + 2 < source.length() ? source.charAt(begin + 2) : ' ';
      add(Kind.TEXT, source.substring(text, textEnd(text, begin, kind, mark)), text);
      at = begin + (mark == '-' || mark == '+' ? 3 : 2);
      int inside = at;
      if (kind == '#') {
        at = source.indexOf("#}", at);
        if (at < 0) {
          throw error("unterminated comment", begin);
        }
      } else {
        add(Kind.BEGIN, "{" + kind, begin);
        expression(kind == '{' ? "}}" : "%}");
      }
      text = textStart(kind, at > inside ? source.charAt(at - 1) : ' ');
    }
    add(Kind.TEXT, source.substring(text), text);
    return tokens;
  }

  private int begin(int from) {
    for (int i = source.indexOf('{', from); i >= 0 && i + 1 < source.length(); ) {
      if ("{%#".indexOf(source.charAt(i + 1)) >= 0) {
        return i;
      }
      i = source.indexOf('{', i + 1);
    }
    return -1;
  }

  /** End of the text before a tag, after whitespace control. */
  private int textEnd(int from, int bracket, char kind, char mark) {
    int end = bracket;
    if (mark == '-') {
      while (end > from && Strings.isSpace(source.charAt(end - 1))) {
        end--;
      }
    } else if (kind != '{' && mark != '+') {
      while (end > from
          && source.charAt(end - 1) != '\n'
          && Strings.isSpace(source.charAt(end - 1))) {
        end--;
      }
      return end == 0 || source.charAt(end - 1) == '\n' ? end : bracket;
    }
    return end;
  }

  /** Start of the text after the closing delimiter at {@link #at}. */
  private int textStart(char kind, char mark) {
    int from = at + 2;
    if (mark == '-') {
      while (from < source.length() && Strings.isSpace(source.charAt(from))) {
        from++;
      }
    } else if (kind != '{'
        && mark != '+'
        && from < source.length()
        && source.charAt(from) == '\n') {
      from++;
    }
    return from;
  }

  private void expression(String end) {
    int begin = at;
    int open = 0;
    while (at < source.length()) {
      char c = source.charAt(at);
      boolean ends = open == 0 && source.startsWith(end, at + (c == '-' || c == '+' ? 1 : 0));
      if (ends) {
        at += c == '-' || c == '+' ? 1 : 0;
        add(Kind.END, end, at);
        return;
      }
      if (Strings.isSpace(c)) {
        at++;
      } else if (c == '\'' || c == '"') {
        string(c);
      } else if (Character.isDigit(c)) {
        match(Kind.NUMBER, source.charAt(at - 1) == '.' ? INDEX : NUMBER);
      } else if (Character.isJavaIdentifierStart(c)) {
        match(Kind.NAME, NAME);
      } else {
        String operator =
            OPERATORS.stream()
                .filter(o -> source.startsWith(o, at))
                .findFirst()
                .orElseThrow(() -> error("unexpected " + c, at));
        open += "{[(".contains(operator) ? 1 : "}])".contains(operator) ? -1 : 0;
        add(Kind.OPERATOR, operator, at);
        at += operator.length();
      }
    }
    throw error("unclosed tag, expected " + end, begin);
  }

  private void match(Kind kind, Pattern pattern) {
    Matcher m = pattern.matcher(source).region(at, source.length());
    if (!m.lookingAt()) {
      throw error("unexpected " + source.charAt(at), at);
    }
    add(kind, m.group(), at);
    at = m.end();
  }

  private void string(char quote) {
    int begin = at++;
    StringBuilder text = new StringBuilder();
    for (; at < source.length() && source.charAt(at) != quote; at++) {
      char c = source.charAt(at);
      if (c == '\\' && at + 1 < source.length()) {
        at++;
        text.append(escaped());
      } else {
        text.append(c);
      }
    }
    add(Kind.STRING, text.toString(), begin);
    at++;
  }

  /** The text of the escape sequence after a backslash; stops on its last character. */
  private String escaped() {
    char c = source.charAt(at);
    Matcher number = NUMBERED.matcher(source).region(at, source.length());
    if (number.lookingAt()) {
      at = number.end() - 1;
      return Character.toString(
          Character.isDigit(c)
              ? Integer.parseInt(number.group(), 8)
              : Integer.parseInt(number.group().substring(1), 16));
    }
    if ("xuUN".indexOf(c) >= 0 || c > '~') {
      throw error("unsupported escape sequence \\" + c, at);
    }
    int known = "ntrabfv\\'\"".indexOf(c);
    return known >= 0
        ? String.valueOf("\n\t\r\007\b\f\013\\'\"".charAt(known))
        : c == '\n' ? "" : "\\" + c;
  }

  private void add(Kind kind, String text, int position) {
    if (kind != Kind.TEXT || !text.isEmpty()) {
      tokens.add(new Token(kind, text, line(position)));
    }
  }

  private int line(int position) {
    for (; counted < position; counted++) {
      line += source.charAt(counted) == '\n' ? 1 : 0;
    }
    for (; counted > position; counted--) {
      line -= source.charAt(counted - 1) == '\n' ? 1 : 0;
    }
    return line;
  }

  private IllegalArgumentException error(String what, int position) {
    return new IllegalArgumentException("line " + line(position) + " of the template: " + what);
  }
}
