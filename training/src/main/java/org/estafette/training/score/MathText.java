package org.estafette.training.score;

import java.text.Normalizer;
import java.util.List;
import java.util.regex.Pattern;

/** Rewrites the LaTeX, Markdown and typography of an answer as plain text. */
final class MathText {
  /** Stand around the content of a box. */
  static final char BOX = '⟦';

  static final char BOX_END = '⟧';

  private static final Pattern BOXED = Pattern.compile("\\\\(?:boxed|fbox)\\s*\\{");

  /** A number as an argument of LaTeX, in one of two groups. */
  private static final String ARGUMENT = " ?(?:(\\d)|\\{ ?(-?[\\d.,]++) ?})";

  private record Rule(Pattern pattern, String replacement) {
    Rule(String pattern, String replacement) {
      this(Pattern.compile(pattern), replacement);
    }
  }

  /** Before boxes are found, and before Unicode's normalisation joins small digits to others. */
  private static final List<Rule> EARLY_RULES =
      List.of(
          new Rule("[⁻⁰¹²³⁴-⁹]++", "^$0"),
          new Rule("[₀-₉]++", "_$0"),
          new Rule("(?<=\\d)[¼-¾⅐-⅞]", " $0"),
          new Rule("，", ", "),
          new Rule("\\\\boxed (-?\\d[\\d.]*+)", "\\\\boxed{$1}"));

  private static final List<Rule> RULES =
      List.of(
          // GSM8K's notes for a calculator.
          new Rule("<<[^<>]{1,200}>>", ""),
          new Rule("<answer>", "\nAnswer: "),
          new Rule("</answer>", "\n"),
          new Rule("</?\\p{Alpha}[\\w-]*+>", " "),
          new Rule("[−–‐‒]|(?<![\\p{L}.,)])—(?! )|(?<=\\d )—(?= \\d)", "-"),
          new Rule("⁄|÷|\\\\div\\b", "/"),
          new Rule("٫", "."),
          new Rule("٬", ","),
          new Rule("(?<=\\d)\\*\\*(?=-?\\d)", "^"),
          new Rule("\\*\\*|__|`", ""),
          new Rule("(?<![\\w)])\\*(?! )([^*\\n]{1,80})\\*(?!\\w)", "$1"),
          new Rule("(?m)^\\h*+(?:\\*|>|#{1,3}(?!#))\\h(?=.{0,200}\\p{L})", ""),
          // A matrix is no number.
          new Rule("(?s)\\\\begin\\{\\w?matrix}.{0,2000}?\\\\end\\{\\w?matrix}", "(0, 0)"),
          new Rule("\\\\\\\\|\\\\(?:begin|end)\\{\\w+\\*?}|\\\\[\\[\\]]|\\$\\$", "\n"),
          new Rule(" ?\\{([,.]) ?}", "$1"),
          new Rule("(?<=\\d,)\\\\[,!] ?(?=\\d{3})", ""),
          new Rule("\\\\!|\\\\[()]|\\\\(?:left|right|displaystyle)(?![a-z])|&(?==)", ""),
          new Rule("\\\\[,;: ]|\\\\q?quad|~", " "),
          new Rule("\\\\(?:text[a-z]*|math[a-z]+|mbox|boldsymbol)\\s*\\{([^{}]*+)}", "$1"),
          new Rule("\\^\\{\\\\circ}|\\^\\\\circ|\\\\degree", "°"),
          new Rule("\\\\%", "%"),
          new Rule("\\\\(?:mu|Omega|therefore)", " "),
          new Rule("(?<=\\p{Sc})(\\d[\\d.,]{0,20})[kK]\\b", "$1 thousand"),
          new Rule("(?<=\\p{Sc})(\\d[\\d.,]{0,20})[mM]\\b", "$1 million"),
          new Rule("(?<=\\p{Sc})(\\d[\\d.,]{0,20})(?:B|bn)\\b", "$1 billion"),
          new Rule("\\b(?:[A-Z]{1,2}\\$|USD|EUR|GBP|CHF|INR|Rs\\.?)(?=\\d)", ""),
          new Rule("(?<=-)\\\\?\\p{Sc} |\\\\?\\p{Sc}|\\\\(?:pounds|euro)", ""),
          new Rule("[×·⋅]|\\\\(?:times|cdot)(?![a-z])|(?<=\\d ?)x(?= ?\\d)", "*"),
          new Rule("≈|\\\\approx|\\\\(?:[Rr]ightarrow|implies)|[-=]>", "="),
          new Rule("\\^(?:\\{ ?([-+]?\\d++) ?}|\\(([-+]?\\d++)\\))", "^$1$2"),
          new Rule("(?<=\\d)\\\\[dtc]?frac", " $0"),
          new Rule("\\\\[dtc]?frac" + ARGUMENT + ARGUMENT, "$1$2/$3$4"),
          // The power of a unit, as in cm^2, and an index are no numbers of the answer.
          new Rule("(?<=\\p{L}) ?\\^-?\\d++|(?<=\\p{L})_(?:\\d++|\\{\\w++})", ""),
          new Rule("\\h++", " "));

  private MathText() {}

  static String plain(String text) {
    String normal = Normalizer.normalize(applied(EARLY_RULES, text), Normalizer.Form.NFKC);
    StringBuilder ascii = new StringBuilder();
    normal
        .codePoints()
        .map(c -> Character.isDigit(c) ? '0' + Character.digit(c, 10) : c)
        .forEach(ascii::appendCodePoint);
    return applied(RULES, withBoxes(ascii.toString()));
  }

  private static String applied(List<Rule> rules, String text) {
    String result = text;
    for (Rule rule : rules) {
      result = rule.pattern().matcher(result).replaceAll(rule.replacement());
    }
    return result;
  }

  private static String withBoxes(String text) {
    char[] marked = BOXED.matcher(text).replaceAll(String.valueOf(BOX)).toCharArray();
    int depth = 0;
    for (int i = 0; i < marked.length; i++) {
      if (marked[i] == BOX) {
        depth = 1;
      } else if (depth > 0 && marked[i] == '{') {
        depth++;
      } else if (depth > 0 && marked[i] == '}' && --depth == 0) {
        marked[i] = BOX_END;
      }
    }
    return new String(marked);
  }
}
