package org.estafette.methods.diagnostic;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.estafette.algorithm.diagnostic.Diagnostic.Finding;
import org.estafette.algorithm.diagnostic.Diagnostic.Subject;
import org.estafette.memory.Float32Vector;
import org.estafette.notice.Texts;

/** The highest loss on a path of straight pieces, less the higher of the losses at its ends. */
final class Barrier {
  private Barrier() {}

  static Finding along(List<Float32Vector> corners, Subject subject) {
    List<Double> losses = new ArrayList<>();
    losses.add(subject.loss().applyAsDouble(corners.getFirst()));
    Float32Vector point = Float32Vector.allocate(corners.getFirst().length());
    for (int piece = 1; piece < corners.size(); piece++) {
      for (int i = 1; i < subject.points(); i++) {
        double share = (double) i / (subject.points() - 1);
        point.copyFrom(corners.get(piece - 1));
        point.scale(1 - share);
        point.axpy(share, corners.get(piece));
        losses.add(subject.loss().applyAsDouble(point));
      }
    }
    double highest = Collections.max(losses); // NaN, if there is one.
    double barrier = highest - Math.max(losses.getFirst(), losses.getLast());
    String text =
        Texts.format(
            "%.4f nats: the loss is %.4f and %.4f at the ends, and at most %.4f at %d points",
            barrier, losses.getFirst(), losses.getLast(), highest, losses.size());
    return new Finding(text, barrier, losses);
  }
}
