package org.estafette.format.gguf;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.estafette.format.ModelFileException;
import org.estafette.format.gguf.SampleChat.Mode;
import org.estafette.format.model.ModelTerms;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.jspecify.annotations.Nullable;

/**
 * The file from which {@code ollama create} makes a model.
 *
 * <p>Ollama does not trim white space around a message. It keeps only the usual keys of a tool's
 * schema, and may reorder properties and arguments. If it shortens a chat so that it begins with an
 * answer, and the template rejects that, the answer is left out. Its sliding windows in Gemma 4
 * hold one token more than those of Transformers. A date in the prompt is that of the export.
 *
 * <p>In the model's settings for sampling, {@code do_sample: false} becomes a temperature of 0.
 * Ollama's repetition penalty is off unless the model sets one.
 */
final class Modelfile {
  /** What a Modelfile has no escape for. */
  private static final Pattern UNQUOTABLE = Pattern.compile("[\"\\p{Cc}]");

  private static final String GEMMA4 = "gemma4";
  private static final String QUOTES = "\"\"\"";
  private static final List<List<String>> THINKING =
      List.of(List.of("<think>", "</think>"), List.of("[THINK]", "[/THINK]"));

  private final StringBuilder settings = new StringBuilder();
  private final GgufTokenizer tokenizer;
  private final Consumer<String> cautions;

  /** Why Ollama cannot ask the model as it was trained; null if it can. */
  private @Nullable String obstacle;

  /**
   * @param architecture the model's, in llama.cpp
   * @param cautions is told where Ollama differs
   */
  Modelfile(
      GgufTokenizer tokenizer, Sampling sampling, String architecture, Consumer<String> cautions) {
    this.tokenizer = tokenizer;
    this.cautions = cautions;
    if (tokenizer.joinsMessages()) {
      line("TEMPLATE {{ .Prompt }}");
    } else if (tokenizer.hasTemplate()) {
      describeChats(architecture);
    }
    sampling.forOllama().forEach((name, value) -> line("PARAMETER " + name + " " + value));
    for (String stop : tokenizer.stopTexts()) {
      if (!UNQUOTABLE.matcher(stop).find()) {
        line("PARAMETER stop \"" + stop + '"');
      }
    }
  }

  private void line(String text) {
    settings.append(text).append('\n');
  }

  /** Ollama 0.24 does not run Jinja, and later releases prefer a template of their own kind. */
  private void describeChats(String architecture) {
    Optional<ChatTokenizer> template = tokenizer.template();
    String builtIn = template.flatMap(Modelfile::builtIn).orElse(null);
    if (builtIn != null) {
      useBuiltIn(builtIn, template.orElseThrow());
      return;
    }
    if (architecture.equals(GEMMA4)) {
      obstacle =
          "Ollama writes the chats of every Gemma 4 in Google's form, which is not that of this"
              + " model's template";
      return;
    }
    ChatFormat format = tokenizer.chat().orElse(null);
    if (format == null) {
      obstacle =
          "Ollama 0.24 runs no Jinja, and this model's template cannot be translated, since it does"
              + " not write all turns alike";
      return;
    }
    String source =
        template.orElseThrow().source()
            + template.flatMap(ChatTokenizer::forTools).map(ChatTokenizer::source).orElse("");
    if (format.tools().isEmpty() && source.matches("(?s).*\\b(tools|tool_calls)\\b.*")) {
      cautions.accept(
          "Ollama 0.24 will refuse requests with tools, since the chat template does not write"
              + " tools and their calls as plain JSON; llama-server runs the template itself");
    }
    List<String> thinking =
        THINKING.stream()
            .filter(tags -> tags.stream().anyMatch(source::contains))
            .findFirst()
            .orElse(List.of());
    line(
        "TEMPLATE "
            + QUOTES
            + new GoTemplate(format, tokenizer.beginning()).text(thinking)
            + QUOTES);
  }

  /** Ollama reads calls that are not JSON only with the code that it has for some families. */
  private static Optional<String> builtIn(ChatTokenizer template) {
    String source = template.source();
    if (source.contains("<|tool_call>call:")) {
      return Optional.of(GEMMA4);
    }
    return Stream.of("<|im_start|>", "<function=").allMatch(source::contains)
        ? Optional.of(source.contains("<think>") ? "qwen3.5" : "qwen3-coder")
        : Optional.empty();
  }

  private void useBuiltIn(String name, ChatTokenizer template) {
    line("TEMPLATE {{ .Prompt }}\nRENDERER " + name + "\nPARSER " + name);
    String usual = new SampleChat("Q", new Mode(false, false, false)).text(template);
    boolean brief =
        template.source().contains("enable_thinking")
            && usual.equals(new SampleChat("Q", new Mode(false, false, true)).text(template));
    cautions.accept(
        "Ollama writes chats with its own code for "
            + name
            + ", and not with the model's template"
            + (brief
                ? "; unlike the template it turns thinking on, so send \"think\": false"
                : ""));
  }

  Optional<String> obstacle() {
    return Optional.ofNullable(obstacle);
  }

  /**
   * @param model the name of the GGUF file beside it
   * @throws ModelFileException if a Modelfile cannot hold that name
   */
  String text(String model, ModelTerms terms) throws ModelFileException {
    if (UNQUOTABLE.matcher(model).find()) {
      throw new ModelFileException(
          "a Modelfile cannot name " + model + " (expected a name without quotes or line ends)");
    }
    String path = "./" + model;
    StringBuilder text = new StringBuilder("FROM ");
    text.append(model.contains(" ") ? '"' + path + '"' : path).append('\n').append(settings);
    for (byte[] file : terms.files().values()) {
      String licence = new String(file, StandardCharsets.UTF_8).replace(QUOTES, "'''");
      text.append("LICENSE " + QUOTES + "\n").append(licence).append("\n" + QUOTES + "\n");
    }
    return text.toString();
  }
}
