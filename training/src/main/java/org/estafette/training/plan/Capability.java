package org.estafette.training.plan;

/**
 * What one choice may need of another. It is asked of the choices for one question, and a run has
 * it only if each of them offers it.
 */
public enum Capability {
  /** The engine takes {@code Feed.batches} and applies {@code Feed.transform} to each. */
  RUNS_BATCHES(Question.ENGINE, "an engine that trains on the run's batches"),
  WHOLE_PASSES(Question.ENGINE, "a worker that computes all layers and any loss itself"),
  PAIRS(Question.ENGINE, "an engine that computes the loss of preferences"),
  SAMPLING(Question.ENGINE, "a worker that writes answers with the model that it trains"),
  FULL_MODEL_ONLY(Question.ENGINE, "a worker that computes the full model, and nothing else"),
  FURTHER_GRADIENTS(Question.ENGINE, "an engine whose optimizer can choose its gradients"),
  ONE_OPTIMIZER(Question.ENGINE, "one optimizer that takes all steps of a round"),
  PUSH_ON_DEVICE(Question.ENGINE, "the whole push on the device"),
  NEW_MOMENTS(
      Question.ENGINE, "an optimizer that starts anew when its worker changes to another model"),

  GIVEN_TARGETS(Question.OBJECTIVE, "a loss on the data's own targets"),

  OWN_SHARDS(Question.FEED, "data that is divided into shards"),

  SINGLE_MODEL(Question.SHARED_MODEL, "a single model"),
  WHOLE_PUSHES(Question.SHARED_MODEL, "pushes that all change the same parameters"),

  SERVER(Question.EXCHANGE, "a server"),
  SINGLE_SERVER(Question.EXCHANGE, "one server for all workers"),
  BUILT_IN_SERVER(Question.EXCHANGE, "one built-in server for all workers"),
  SYNCHRONOUS_ROUNDS(Question.EXCHANGE, "synchronous rounds"),
  SINGLE_PUSHES(Question.EXCHANGE, "the built-in asynchronous server"),
  EACH_STEP_ONCE(Question.EXCHANGE, "rounds that take each step once"),
  NO_SUBSERVERS(Question.EXCHANGE, "workers that exchange without a server in between"),

  ONE_PUSH(Question.ROUND, "one push in each round"),

  VISIBLE_PUSHES(Question.PROTECTION, "a server that may look at single pushes"),
  PLAIN_PUSHES(Question.PROTECTION, "pushes without masks"),
  SHARED_SAMPLES(Question.PROTECTION, "samples that other workers may see"),
  NOTHING_KEPT(Question.PROTECTION, "workers that keep nothing to themselves");

  private final Question question;
  private final String inWords;

  Capability(Question question, String inWords) {
    this.question = question;
    this.inWords = inWords;
  }

  /** The question whose choices have to offer it. */
  Question question() {
    return question;
  }

  @Override
  public String toString() {
    return inWords;
  }
}
