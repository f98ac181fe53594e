package org.estafette.format.gguf;

import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.estafette.format.gguf.SampleChat.Form;
import org.estafette.format.gguf.SampleChat.Mode;
import org.estafette.format.gguf.SampleChat.Part;
import org.estafette.format.gguf.SampleChat.Place;
import org.estafette.format.gguf.SampleChat.ToolList;
import org.estafette.format.gguf.SampleChat.Written;

/**
 * Writes a chat format in Go's template language, which is Ollama's. The template goes through the
 * parts of a chat, and keeps in {@code $at} which kind it has written last.
 */
final class GoTemplate {
  /**
   * What would end the Modelfile's quotes, begin an action, or be lost by the Modelfile's reader.
   */
  private static final Pattern ACTIVE =
      Pattern.compile(
          "\"(?=\")|(?<=\")\"|\\{(?=\\{|\\z|Xq7)|(?<=\\{)\\{|[\\p{C}\\p{Z}&&[^\\n\\t ]]");

  /** Go writes JSON without spaces and escapes HTML, whereas the model has seen Python's. */
  private static final String JSON =
      """
      {{ define "NAME" }}{{ $rest := . }}{{ $quoted := false }}{{ $line := "\\n" }}
      {{- range len . }}
        {{- $c := printf "%.1s" $rest }}{{ $two := printf "%.2s" $rest }}
        {{- $six := printf "%.6s" $rest }}
        {{- if eq $six `\\u003c` }}<{{ $c = $six }}
        {{- else if eq $six `\\u003e` }}>{{ $c = $six }}
        {{- else if eq $six `\\u0026` }}&{{ $c = $six }}
        {{- else if or (eq $c `\\`) (eq $two "{}" "[]") }}{{ $two }}{{ $c = $two }}
        {{- else if eq $c `"` }}{{ $c }}{{ $quoted = not $quoted }}
        {{- else if $quoted }}{{ $c }}
        {{- else if eq $c ":" }}: {{ LAYOUT }}
        {{- else }}{{ $c }}{{ end }}
        {{- $rest = slice $rest (len $c) }}
      {{- end }}{{ end -}}
      """;

  private static final String ON_ONE_LINE = "else if eq $c \",\" }}{{ \", \"";

  private static final String INDENTED =
      """
      else if eq $c "," }},{{ $line }}
        {{- else if eq $c "{" "[" }}{{ $line = print $line "    " }}{{ $c }}{{ $line }}
        {{- else if eq $c "}" "]" }}{{ $line = print "\\n" (slice $line 5) }}{{ $line }}{{ $c\
      """;

  /** In the order of OpenAI's examples; Ollama itself would put "required" first. */
  private static final String TOOL =
      """
      {{ define "tool" }}{{ $p := .Function.Parameters }}
      {{- $rest := print `"properties":` (json $p.Properties) }}
      {{- if eq $rest `"properties":null` }}{{ $rest = `"properties":{}` }}{{ end }}
      {{- if $p.Required }}{{ $rest = print $rest `,"required":` (json $p.Required) }}{{ end }}
      {{- $rest = print `"parameters":{"type":"object",` $rest "}" }}
      {{- with .Function.Description }}{{ $rest = print `"description":` (json .) "," $rest }}{{ end }}
      {{- template "NAME" print `{"type":"function","function":{"name":` (json .Function.Name) "," $rest "}}" }}
      {{- end -}}
      """;

  private record Condition(String code, Predicate<Place> holds) {}

  /** Where two of them explain the same difference, the later one is taken. */
  private static final List<Condition> CONDITIONS =
      List.of(
          new Condition("$last", Place::last),
          new Condition("$late", Place::late),
          new Condition("and $.IsThinkSet (not $.Think)", place -> place.mode().brief()),
          new Condition("$.Tools", place -> place.mode().tools()),
          new Condition("$.System", place -> place.mode().system()));

  private final ChatFormat format;
  private final String bos;

  /** What all chats of a mode begin with, which is then written only once. */
  private final Map<Mode, String> openings = new HashMap<>();

  private final boolean needsIds;
  private final boolean takesSystem;

  /**
   * @param bos what Ollama itself puts before a prompt
   */
  GoTemplate(ChatFormat format, String bos) {
    this.format = format;
    this.bos = bos;
    format
        .texts()
        .forEach((place, text) -> {
          if (place.after() == Part.START && text.form() != Form.DROPPED) {
            openings.merge(place.mode(), text.before(), GoTemplate::commonStart);
          }
        });
    // No mark has a line end, so none is cut in two.
    openings.replaceAll((_, text) -> text.substring(0, text.lastIndexOf('\n') + 1));
    this.needsIds = mentions(SampleChat.EARLIER_ID);
    this.takesSystem = mentions(SampleChat.SYSTEM);
  }

  private static String commonStart(String a, String b) {
    int differs = Arrays.mismatch(a.toCharArray(), b.toCharArray());
    return differs < 0 ? a : a.substring(0, differs);
  }

  private boolean mentions(String mark) {
    return format.texts().values().stream().anyMatch(text -> text.before().contains(mark));
  }

  /**
   * @param thinking the tags around the model's reasoning; none if it has none
   */
  String text(List<String> thinking) {
    String result = write(Part.RESULT);
    String answer = write(Part.ANSWER);
    if (format.tools().isPresent()) {
      answer =
          "{{ if .ToolCalls }}"
              + when(".Content", write(Part.REMARK))
              + "{{ range .ToolCalls }}"
              + write(Part.NAME)
              + write(Part.ARGUMENTS)
              + "{{ end }}\n{{- else }}"
              + answer
              + "{{ end }}";
    }
    return definitions()
        + "{{ $at := \"start\" }}{{ $id := \"\" }}{{ $question := 0 }}"
        + "\n{{- range $i, $m := .Messages }}{{ if eq .Role \"user\" }}{{ $question = $i }}"
        + "{{ end }}{{ end }}"
        + callTag()
        + opening()
        + "{{ range $i, $m := .Messages }}{{ $late := ge $i $question }}"
        + "{{ $last := eq (len (slice $.Messages $i)) 1 }}"
        // If the model knows no results, it gets them from the user.
        + (result.isEmpty()
            ? "\n{{- if eq .Role \"user\" \"tool\" }}"
            : "\n{{- if eq .Role \"user\" }}")
        + write(Part.QUESTION)
        + (result.isEmpty() ? "" : "\n{{- else if eq .Role \"tool\" }}" + result)
        + "\n{{- else if eq .Role \"assistant\" }}"
        + when(".Thinking", write(Part.THOUGHT))
        + answer
        + "\n{{- end }}{{ end }}\n{{- if ne $at \"answer\" }}"
        + write(Part.END)
        + "{{ end }}"
        + (thinking.isEmpty() ? "" : thinkingTags(thinking));
  }

  private static String when(String condition, String code) {
    return code.isEmpty() ? "" : "{{ if " + condition + " }}" + code + "{{ end }}";
  }

  private String definitions() {
    boolean json = format.texts().values().stream().anyMatch(text -> text.form() == Form.JSON);
    boolean indented = format.tools().filter(ToolList::indented).isPresent();
    return (json ? JSON.replace("NAME", "json").replace("LAYOUT", ON_ONE_LINE) : "")
        + (indented ? JSON.replace("NAME", "indented").replace("LAYOUT", INDENTED) : "")
        + (format.tools().isEmpty() ? "" : TOOL.replace("NAME", indented ? "indented" : "json"));
  }

  /** Ollama takes the text after the first test for calls as the sign that an answer is one. */
  private String callTag() {
    if (format.tools().isEmpty()) {
      return "";
    }
    String call = format.between(Part.QUESTION, Part.NAME);
    int shared = commonStart(call, format.between(Part.QUESTION, Part.ANSWER)).length();
    String tag = call.substring(shared).strip().replaceFirst("(?s)([\\s{]|Xq7).*", "");
    return when("false", "{{ if .ToolCalls }}" + literal(tag) + "{{ end }}");
  }

  /** And it takes the tags of reasoning from around the last thought. */
  private static String thinkingTags(List<String> tags) {
    return when(
        "false", "{{ range .Messages }}" + String.join("{{ .Thinking }}", tags) + "{{ end }}");
  }

  private String opening() {
    Map<Place, String> codes = new LinkedHashMap<>();
    openings.forEach((mode, text) ->
        codes.put(
            new Place(Part.START, Part.START, false, false, mode),
            code(withoutBos(text), Part.START)));
    return choice(codes, CONDITIONS);
  }

  private String withoutBos(String text) {
    return text.startsWith(bos) ? text.substring(bos.length()) : text;
  }

  /** The code for a part; empty if the format never writes it. */
  private String write(Part part) {
    Map<Part, Map<Place, String>> known = new LinkedHashMap<>();
    format
        .texts()
        .forEach((place, text) -> {
          if (place.part() == part) {
            known
                .computeIfAbsent(place.after(), _ -> new LinkedHashMap<>())
                .put(place, write(place, text));
          }
        });
    // What cannot begin a chat is skipped there.
    known.putIfAbsent(Part.START, Map.of());
    Map<String, String> branches = new LinkedHashMap<>();
    known.forEach((after, codes) ->
        branches.merge(choice(codes, CONDITIONS), " " + name(after), String::concat));
    if (branches.size() == 1) {
      return branches.keySet().iterator().next();
    }
    // The first one known also serves wherever the template has rejected the part.
    String first = choice(Objects.requireNonNull(known.get(Part.START)), CONDITIONS);
    String otherwise =
        branches.keySet().stream().filter(c -> !c.equals(first)).findFirst().orElseThrow();
    branches.remove(otherwise);
    return branches.entrySet().stream()
        .map(branch -> "if eq $at" + branch.getValue() + " }}" + branch.getKey())
        .collect(Collectors.joining("{{ else ", "{{ ", "{{ else }}" + otherwise + "{{ end }}"));
  }

  private String write(Place place, Written text) {
    if (text.form() == Form.DROPPED) {
      return "";
    }
    Part part = place.part();
    String before = text.before();
    if (place.after() == Part.START) {
      String opening = openings.getOrDefault(place.mode(), "");
      before = opening.isEmpty() ? withoutBos(before) : before.substring(opening.length());
    }
    boolean bringsSystem = !takesSystem && place.after() == Part.START && part == Part.QUESTION;
    String content =
        switch (part) {
          case START, END -> "";
          case THOUGHT -> "{{ .Thinking }}";
          case NAME -> "{{ .Function.Name }}";
          case ARGUMENTS -> "{{ template \"json\" json .Function.Arguments }}";
          default ->
              text.form() == Form.JSON ? "{{ template \"json\" json .Content }}" : "{{ .Content }}";
        };
    boolean hasId = part == Part.NAME || part == Part.RESULT;
    return code(before, part)
        + (bringsSystem ? when("$.System", "{{ $.System }}\n\n") : "")
        + content
        + (needsIds && hasId ? "{{ $id = " + idOf(part) + " }}" : "")
        + (part == Part.END ? "" : "{{ $at = " + name(part) + " }}");
  }

  private static String name(Part part) {
    return '"' + part.name().toLowerCase(Locale.ROOT) + '"';
  }

  private static String idOf(Part part) {
    return part == Part.RESULT ? ".ToolCallID" : ".ID";
  }

  /** Prints a text, with the request's values in place of its marks. */
  private String code(String text, Part part) {
    String separator = format.tools().map(tools -> literal(tools.separator())).orElse("");
    return literal(text)
        .replace(SampleChat.SYSTEM, "{{ $.System }}")
        .replace(SampleChat.OWN_ID, "{{ " + idOf(part) + " }}")
        .replace(SampleChat.EARLIER_ID, "{{ $id }}")
        .replace(
            SampleChat.TOOLS,
            "{{ range $n, $tool := $.Tools }}"
                + when("$n", separator)
                + "{{ template \"tool\" $tool }}{{ end }}");
  }

  /** Chooses among codes by as few conditions as will do. */
  private static String choice(Map<Place, String> codes, List<Condition> conditions) {
    if (codes.values().stream().distinct().count() <= 1) {
      return codes.values().stream().findAny().orElse("");
    }
    Condition first = conditions.getFirst();
    List<Condition> others = conditions.subList(1, conditions.size());
    Map<List<Boolean>, String> byOthers = new HashMap<>();
    Map<Place, String> yes = new LinkedHashMap<>();
    Map<Place, String> no = new LinkedHashMap<>();
    boolean needed = false;
    for (Map.Entry<Place, String> each : codes.entrySet()) {
      List<Boolean> key = others.stream().map(c -> c.holds().test(each.getKey())).toList();
      needed |= !byOthers.computeIfAbsent(key, _ -> each.getValue()).equals(each.getValue());
      (first.holds().test(each.getKey()) ? yes : no).put(each.getKey(), each.getValue());
    }
    return needed
        ? when(first.code(), choice(yes, others) + "{{ else }}" + choice(no, others))
        : choice(codes, others);
  }

  private static String literal(String text) {
    return ACTIVE
        .matcher(text)
        .replaceAll(found -> {
          int c = found.group().codePointAt(0);
          String escape = String.format(Locale.ROOT, c > 0xFFFF ? "\\U%08x" : "\\u%04x", c);
          return Matcher.quoteReplacement("{{ \"" + escape + "\" }}");
        });
  }
}
