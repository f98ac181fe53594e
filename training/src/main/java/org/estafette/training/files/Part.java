package org.estafette.training.files;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.training.config.section.DataSection;

/** A file or folder to which a run's configuration points. */
final class Part {
  /** What a part is for. */
  enum Kind {
    MODEL,
    ADAPTER,
    TOKENIZER,
    FLOW,
    VALIDATION,
    DATA
  }

  static final Part MODEL = new Part(Kind.MODEL, "model.init", "model", "--base", 0);
  static final Part ADAPTER =
      new Part(Kind.ADAPTER, "model.adapter", "adapter", "--set model.adapter", 0);
  static final Part TOKENIZER =
      new Part(Kind.TOKENIZER, "data.tokenizer", "tokenizer", "--set data.tokenizer", 0);
  static final Part FLOW =
      new Part(Kind.FLOW, "data.latent.flow", "flow", "--set data.latent.flow", 0);
  static final Part VALIDATION =
      new Part(Kind.VALIDATION, "data.validation", "validation data", "--validation", 0);

  /** One for each path that {@code data.path} can list. */
  static final List<Part> ALL_DATA =
      IntStream.range(0, DataSection.MAX_PATHS)
          .mapToObj(index -> new Part(Kind.DATA, "data.path", "data", "--data", index))
          .toList();

  static final Part DATA = ALL_DATA.getFirst();

  /** What the run has made of all its data. No key names it, so {@link #values} leaves it out. */
  static final Part SAMPLES = new Part(Kind.DATA, "samples", "data", "--data", 0);

  final Kind kind;

  /** The key of the configuration that says where it is. */
  final String setting;

  /** Its place among the paths of that key. */
  final int index;

  /** What names it in a manifest. */
  final String key;

  /** What messages call it. */
  final String label;

  /** How a node's user says where it is. */
  final String option;

  private Part(Kind kind, String setting, String label, String option, int index) {
    this.kind = kind;
    this.setting = setting;
    this.index = index;
    this.key = index == 0 ? setting : setting + "." + (index + 1);
    this.label = index == 0 ? label : label + " no. " + (index + 1);
    this.option = option;
  }

  /** In the order in which nodes look: the folder of the data may contain the validation data. */
  static Part[] values() {
    return Stream.concat(Stream.of(MODEL, ADAPTER, TOKENIZER, FLOW, VALIDATION), ALL_DATA.stream())
        .toArray(Part[]::new);
  }

  /** Whether the name of a model on the Hub can stand for it. */
  boolean isOnHub() {
    return !isData() && kind != Kind.FLOW;
  }

  boolean isData() {
    return kind == Kind.DATA || kind == Kind.VALIDATION;
  }
}
