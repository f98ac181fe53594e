package org.estafette.format.gguf;

import java.util.Locale;
import java.util.regex.Pattern;
import org.estafette.format.ModelFileException;

/** Writes the file from which {@code ollama create} makes a model. */
final class Modelfile {
  /** What a Modelfile has no escape for. */
  private static final Pattern UNQUOTABLE = Pattern.compile("[\"\\p{Cc}]");

  /** What would end the Modelfile's quotes, begin an action of the template, or be lost. */
  private static final Pattern ACTIVE = Pattern.compile("[\"{\\p{Cc}&&[^\\n\\t]]");

  private Modelfile() {}

  /**
   * @param model the name of the GGUF file beside it
   * @throws ModelFileException if a Modelfile cannot hold that name
   */
  static String text(String model, GgufTokenizer tokenizer) throws ModelFileException {
    if (UNQUOTABLE.matcher(model).find()) {
      throw new ModelFileException(
          "a Modelfile cannot name " + model + " (expected a name without quotes or line ends)");
    }
    StringBuilder text = new StringBuilder();
    String path = "./" + model;
    text.append("FROM ").append(model.contains(" ") ? '"' + path + '"' : path).append('\n');
    tokenizer
        .chat()
        .map(chat -> template(chat, tokenizer.beginning()))
        .ifPresent(template -> text.append("TEMPLATE \"\"\"").append(template).append("\"\"\"\n"));
    for (String stop : tokenizer.stopTexts()) {
      if (!UNQUOTABLE.matcher(stop).find()) {
        text.append("PARAMETER stop \"").append(stop).append("\"\n");
      }
    }
    return text.toString();
  }

  /**
   * The chat template in Go's language, since older releases of Ollama only guess at one in Jinja.
   *
   * @param bos what Ollama itself puts before a prompt
   */
  private static String template(ChatFormat chat, String bos) {
    String plain = literal(without(bos, chat.beforeQuestion()));
    String withSystem =
        chat.system()
            .map(s -> literal(without(bos, s.before())) + "{{ .System }}" + literal(s.after()))
            .orElse(plain + "{{ .System }}\n\n");
    return "{{ if .System }}"
        + withSystem
        + "{{ else }}"
        + plain
        + "{{ end }}{{ range .Messages }}{{ if eq .Role \"user\" }}{{ .Content }}"
        + "{{ else if eq .Role \"assistant\" }}"
        + literal(chat.beforeAnswer())
        + "{{ .Content }}"
        + literal(chat.afterAnswer())
        + "{{ end }}{{ end }}"
        + literal(chat.prompt());
  }

  private static String without(String prefix, String text) {
    return text.startsWith(prefix) ? text.substring(prefix.length()) : text;
  }

  /** A part of a template that prints this text. */
  private static String literal(String text) {
    return ACTIVE
        .matcher(text)
        .replaceAll(
            c -> String.format(Locale.ROOT, "{{ \"\\\\u%04x\" }}", (int) c.group().charAt(0)));
  }
}
