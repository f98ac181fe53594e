package org.estafette.algorithm.model;

import java.util.Arrays;
import java.util.Set;
import java.util.function.Consumer;
import org.estafette.algorithm.model.Sampler.Draw;
import org.estafette.notice.Require;

/** A {@link Completion} while it is being written. */
final class Draft {
  private final Draw draw;
  private final Set<Integer> stops;
  private final Consumer<Draft> onToken;
  private final int[] text;
  private final float[] logProbabilities;
  private int written;
  private boolean ended;

  Draft(Draw draw, Set<Integer> stops, Consumer<Draft> onToken) {
    Require.argument(
        draw.prompt().length != 0 && draw.most() >= 1,
        "a prompt of %s tokens with room for %s more (expected at least 1 of each)",
        draw.prompt().length,
        draw.most());
    this.draw = draw;
    this.stops = stops;
    this.onToken = onToken;
    this.text = Arrays.copyOf(draw.prompt(), draw.prompt().length + draw.most());
    this.logProbabilities = new float[draw.most()];
  }

  int[] prompt() {
    return draw.prompt();
  }

  /** The prompt and the answer so far, in the first {@link #length} elements. */
  int[] text() {
    return text;
  }

  int length() {
    return draw.prompt().length + written;
  }

  /** The most tokens that the model reads. */
  int reach() {
    return text.length - 1;
  }

  /** The most tokens that the model reads after the present ones. */
  int unread() {
    return reach() - length();
  }

  /** Draws the next token from the logits that were weighed last. */
  void append(TokenChoice choice) {
    int token =
        written == 0 && draw.avoided() != Draw.NONE
            ? choice.otherThan(draw.avoided(), draw.uniform(0))
            : choice.token(draw.uniform(written));
    text[length()] = token;
    logProbabilities[written++] = choice.logProbability(token);
    ended = stops.contains(token);
    onToken.accept(this);
  }

  boolean isFinished() {
    return ended || written == draw.most();
  }

  Completion completion() {
    int[] answer = Arrays.copyOfRange(text, draw.prompt().length, length());
    return new Completion(answer, Arrays.copyOf(logProbabilities, written), ended);
  }
}
