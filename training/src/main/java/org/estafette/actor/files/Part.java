package org.estafette.actor.files;

/** A file or folder to which a run's configuration points, in the order in which nodes look. */
enum Part {
  MODEL("model.init", "model", "--base"),
  ADAPTER("model.adapter", "adapter", "--set model.adapter"),
  TOKENIZER("data.tokenizer", "tokenizer", "--set data.tokenizer"),
  FLOW("data.latent.flow", "flow", "--set data.latent.flow"),
  // Before the data, whose folder may contain it.
  VALIDATION("data.validation", "validation data", "--validation"),
  DATA("data.path", "data", "--data");

  /** The key that says where it is, which also names it in a manifest. */
  final String key;

  /** What messages call it. */
  final String label;

  /** How a node's user says where it is. */
  final String option;

  Part(String key, String label, String option) {
    this.key = key;
    this.label = label;
    this.option = option;
  }

  /** Whether a name on the Hub can stand for it. */
  boolean isOnHub() {
    return !isData() && this != FLOW;
  }

  boolean isData() {
    return this == DATA || this == VALIDATION;
  }
}
