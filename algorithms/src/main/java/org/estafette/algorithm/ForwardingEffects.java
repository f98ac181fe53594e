package org.estafette.algorithm;

import java.util.List;
import org.apiguardian.api.API;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * Forwards every effect. For participants that wrap another one: override what should differ.
 *
 * <p>{@link #loadShared} becomes {@link #load}, so that a subclass that overrides only the latter
 * sees all parameters.
 */
@API(status = API.Status.STABLE)
public class ForwardingEffects implements Effects {
  private final Effects to;

  public ForwardingEffects(Effects to) {
    this.to = to;
  }

  @Override
  public void send(PeerId receiver, Message message) {
    to.send(receiver, message);
  }

  @Override
  public void load(FlatVector parameters) {
    to.load(parameters);
  }

  @Override
  public void loadMoments(List<FlatVector> moments) {
    to.loadMoments(moments);
  }

  @Override
  public void train(long round, TrainOrder order) {
    to.train(round, order);
  }

  @Override
  public void train(long round, TrainOrder order, TrainOrder overlapped) {
    to.train(round, order, overlapped);
  }

  @Override
  public void endOverlap(long round, @Nullable TrainOrder overlapped) {
    to.endOverlap(round, overlapped);
  }

  @Override
  public void giveUp(String why) {
    to.giveUp(why);
  }

  @Override
  public Lease lease() {
    return to.lease();
  }

  @Override
  public void setTimer(String timer, double seconds) {
    to.setTimer(timer, seconds);
  }

  @Override
  public void cancelTimer(String timer) {
    to.cancelTimer(timer);
  }

  @Override
  public void decided(Decision decision) {
    to.decided(decision);
  }

  @Override
  public void ended(Header message, Ending ending) {
    to.ended(message, ending);
  }
}
