package org.estafette.format.gguf;

import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.gguf.SampleChat.Mode;
import org.estafette.format.gguf.SampleChat.Part;
import org.estafette.format.gguf.SampleChat.Place;
import org.estafette.format.gguf.SampleChat.ToolList;
import org.estafette.format.gguf.SampleChat.Written;
import org.estafette.format.tokenizer.ChatTokenizer;

/**
 * The fixed texts that a chat template puts before the parts of a chat. They are found by rendering
 * samples, so no template has to be known.
 *
 * @param texts has no entry for a place that the template rejects
 * @param tools empty unless the template writes tools and their calls in JSON
 */
record ChatFormat(Map<Place, Written> texts, Optional<ToolList> tools) {
  // The letters are those of SampleChat. In the needed chats, each place must get the same text.
  private static final String NEEDED = "Q QAQ QAQAQ QTQ";
  private static final String NEEDED_FOR_TOOLS = " QCR QCRAQ QAQCRCR QMR QMRAQ QNR QNRAQ";

  /** Ollama drops the first messages of a long chat, and lets a model continue a last answer. */
  private static final String OTHERS = "AQ AQAQ QA QT QAQA QQ QAR QARAQ";

  private static final String OTHERS_FOR_TOOLS =
      " QDRR QDRRAQ QOR QCRA QCRQ QC QCQ CR CRAQ MR MRAQ NR R RAQ";

  /** Empty if the tokenizer has no template, or none that can be read. */
  static Optional<ChatTokenizer> template(Tokenizer tokenizer) {
    try {
      return Optional.of(new ChatTokenizer(tokenizer, "", LocalDate.now(ZoneId.systemDefault())))
          .filter(template -> template.origin() == ChatTokenizer.Origin.MODEL);
    } catch (IllegalArgumentException unreadable) {
      return Optional.empty();
    }
  }

  /** Empty if the template does not write all turns alike. */
  static Optional<ChatFormat> of(ChatTokenizer template) {
    return SampleChat.toolList(template)
        .flatMap(tools -> of(template, Optional.of(tools)))
        .or(() -> of(template, Optional.empty()));
  }

  private static Optional<ChatFormat> of(ChatTokenizer template, Optional<ToolList> tools) {
    boolean system =
        new SampleChat("Q", new Mode(true, false, false))
            .text(template)
            .contains(SampleChat.SYSTEM);
    List<Mode> modes =
        Mode.all().stream()
            .filter(mode -> (system || !mode.system()) && (tools.isPresent() || !mode.tools()))
            .toList();
    Map<Place, Written> texts = new LinkedHashMap<>();
    for (String chat : (NEEDED + (tools.isPresent() ? NEEDED_FOR_TOOLS : "")).split(" ")) {
      List<Map.Entry<Place, Written>> found = read(template, chat, modes, tools);
      found.forEach(text -> texts.putIfAbsent(text.getKey(), text.getValue()));
      if (found.isEmpty() || !texts.entrySet().containsAll(found)) {
        return Optional.empty();
      }
    }
    for (String chat : (OTHERS + (tools.isPresent() ? OTHERS_FOR_TOOLS : "")).split(" ")) {
      read(template, chat, modes, tools)
          .forEach(text -> texts.putIfAbsent(text.getKey(), text.getValue()));
    }
    return Optional.of(new ChatFormat(texts, tools));
  }

  /** Empty unless the template writes the chat in every mode. */
  private static List<Map.Entry<Place, Written>> read(
      ChatTokenizer template, String chat, List<Mode> modes, Optional<ToolList> tools) {
    List<Map.Entry<Place, Written>> all = new ArrayList<>();
    for (Mode mode : modes) {
      List<Map.Entry<Place, Written>> found = new SampleChat(chat, mode).read(template, tools);
      if (found.isEmpty()) {
        return List.of();
      }
      all.addAll(found);
    }
    return all;
  }

  /** The text between two parts early in a chat without a system message; empty if unknown. */
  String between(Part first, Part second) {
    Written text = texts.get(new Place(second, first, false, false, new Mode(false, false, false)));
    return text == null ? "" : text.before();
  }
}
