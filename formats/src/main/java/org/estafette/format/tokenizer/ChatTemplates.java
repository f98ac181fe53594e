package org.estafette.format.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.algorithm.tokenizer.Tokenizer;

/** The chat templates in a tokenizer's files, by the names that transformers gives them. */
public final class ChatTemplates {
  /** The name of the template that is used unless another is chosen. */
  public static final String DEFAULT = "default";

  public static final String FOLDER = "additional_chat_templates";

  /** Transformers chooses this template for a chat with tools. */
  static final String FOR_TOOLS = "tool_use";

  static final String KEY = "chat_template";
  static final String DEFAULT_FILE = "chat_template.jinja";

  /** The first line of a template that passes prompts on as they are, by which it is known. */
  static final String JOINING = "{#- This model was trained on prompts as they are. -#}\n";

  /** The name of that template beside a default which writes the prompts that were trained on. */
  static final String JOINED = "joined";

  /** The name under which the former default is kept when that template takes its place. */
  static final String FORMER = "base_model";

  private static final Pattern NAMED_FILE = Pattern.compile(FOLDER + "/(\\w[\\w.-]{0,79})\\.jinja");

  private ChatTemplates() {}

  public static boolean isNamedFile(String path) {
    return NAMED_FILE.matcher(path).matches();
  }

  /** Whether the model in a folder was trained on prompts and completions without a template. */
  public static boolean wasLeftOut(Path folder) throws IOException {
    for (String name : List.of(DEFAULT, JOINED)) {
      Path file = folder.resolve(fileOf(name));
      if (Files.isRegularFile(file)
          && joins(new String(Files.readAllBytes(file), StandardCharsets.UTF_8))) {
        return true;
      }
    }
    return false;
  }

  /** Whether its default template passes prompts on as they are. */
  public static boolean joins(Tokenizer tokenizer) {
    return joins(in(tokenizer.files()).getOrDefault(DEFAULT, ""));
  }

  public static boolean joins(String template) {
    return template.startsWith(JOINING);
  }

  /** A template that joins the messages, after and with these Jinja expressions. */
  public static String joining(String beginning, String endOfAnswer) {
    return JOINING
        + ("{{- " + beginning + " }}\n")
        + "{%- for message in messages %}\n"
        + "{{- message['content'] }}\n"
        + "{%- if message['role'] == 'assistant' %}\n"
        + ("{{- " + endOfAnswer + " }}\n")
        + "{%- endif %}\n"
        + "{%- endfor %}\n";
  }

  static boolean isFile(String path) {
    return path.equals(DEFAULT_FILE) || isNamedFile(path);
  }

  static String fileOf(String name) {
    return name.equals(DEFAULT) ? DEFAULT_FILE : FOLDER + "/" + name + ".jinja";
  }

  static SortedMap<String, String> in(Map<String, byte[]> files) {
    return in(files, new TokenizerSettings(files).config());
  }

  /** As in transformers, a file for the default hides the templates in tokenizer_config.json. */
  static SortedMap<String, String> in(Map<String, byte[]> files, JsonNode config) {
    SortedMap<String, String> all = new TreeMap<>();
    if (files.containsKey(DEFAULT_FILE)) {
      all.put(DEFAULT, new String(files.get(DEFAULT_FILE), StandardCharsets.UTF_8));
    } else {
      JsonNode listed = config.path(KEY);
      if (listed.isTextual()) {
        all.put(DEFAULT, listed.asText());
      } else if (listed.isArray()) {
        listed.forEach(one -> all.put(one.path("name").asText(), one.path("template").asText()));
      }
    }
    files.forEach((path, content) -> {
      Matcher named = NAMED_FILE.matcher(path);
      if (named.matches()) {
        all.put(named.group(1), new String(content, StandardCharsets.UTF_8));
      }
    });
    return all;
  }

  /** The files with just these templates, each in a file of its own. */
  static Map<String, byte[]> replace(Map<String, byte[]> files, Map<String, String> templates) {
    Map<String, byte[]> all = new TreeMap<>(files);
    all.keySet().removeIf(ChatTemplates::isFile);
    templates.forEach((name, text) -> {
      // A name from tokenizer_config.json may be any text, and must not lead out of the folder.
      if (isFile(fileOf(name))) {
        all.put(fileOf(name), text.getBytes(StandardCharsets.UTF_8));
      }
    });
    return all;
  }

  static Map<String, byte[]> onlyDefault(Map<String, byte[]> files) {
    SortedMap<String, String> all = in(files);
    return all.keySet().retainAll(Set.of(DEFAULT)) ? replace(files, all) : files;
  }
}
