package org.estafette.simulation;

import java.util.List;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.FlatVector;

/** The effects of a worker whose caller decides by itself when it has trained or timed out. */
public interface MessagesOnly extends Effects {
  @Override
  default void load(FlatVector parameters) {}

  @Override
  default void loadMoments(List<FlatVector> moments) {}

  @Override
  default void train(long round, TrainOrder order) {}

  @Override
  default void setTimer(String timer, double seconds) {}

  @Override
  default void cancelTimer(String timer) {}

  @Override
  default void decided(Decision decision) {}
}
