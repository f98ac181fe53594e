package org.estafette.algorithm.stage.chain;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Texts;

/** Where the stages' slices lie in the vectors of the whole model. */
final class Slices {
  /**
   * Elements that travel in one packet.
   *
   * @param own where they are in the stage's slice
   * @param whole where they are in the whole vector
   * @param tied whether both ends have them
   * @param copy whether they are the first stage's copy of what the last stage has
   */
  record Piece(Span own, Span whole, boolean tied, boolean copy) {}

  private final Layout whole;
  private final List<Layout> stages;
  private final List<List<Piece>> pieces = new ArrayList<>();

  /** The names of the tensors that both ends have. */
  private final List<String> tied = new ArrayList<>();

  /**
   * @throws IllegalArgumentException unless each tensor is at one stage, or at both ends
   */
  Slices(Layout whole, List<Layout> stages) {
    this.whole = whole;
    this.stages = List.copyOf(stages);
    Map<String, List<Integer>> holders = new HashMap<>();
    for (int s = 0; s < stages.size(); s++) {
      for (TensorSpec tensor : stages.get(s).tensors()) {
        if (!whole.get(tensor.name()).shape().equals(tensor.shape())) {
          throw new IllegalArgumentException(
              Texts.format(
                  "%s has the shape %s at a stage (expected %s)",
                  tensor.name(), tensor.shape(), whole.get(tensor.name()).shape()));
        }
        holders.computeIfAbsent(tensor.name(), _ -> new ArrayList<>()).add(s);
      }
    }
    for (TensorSpec tensor : whole.tensors()) {
      List<Integer> at = holders.getOrDefault(tensor.name(), List.of());
      if (at.equals(List.of(0, stages.size() - 1))) {
        tied.add(tensor.name());
      } else if (at.size() != 1) {
        throw new IllegalArgumentException(
            tensor.name() + " is at the stages " + at + " (expected at one, or at both ends)");
      }
    }
    for (int s = 0; s < stages.size(); s++) {
      pieces.add(cut(s));
    }
  }

  /** Tensors that are neighbours in both layouts travel together, with their padding. */
  private List<Piece> cut(int stage) {
    List<Piece> runs = new ArrayList<>();
    for (TensorSpec tensor : stages.get(stage).tensors()) {
      long count = Math.ceilDiv(tensor.size(), Layout.ALIGNMENT) * Layout.ALIGNMENT;
      long own = tensor.offset();
      long at = whole.get(tensor.name()).offset();
      boolean twice = tied.contains(tensor.name());
      if (!runs.isEmpty() && runs.getLast().whole().end() == at && runs.getLast().tied() == twice) {
        long before = runs.removeLast().own().count();
        own -= before;
        at -= before;
        count += before;
      }
      runs.add(new Piece(new Span(own, count), new Span(at, count), twice, twice && stage == 0));
    }
    List<Piece> cut = new ArrayList<>();
    for (Piece run : runs) {
      long shift = run.whole().offset() - run.own().offset();
      for (Span own : run.own().pieces()) {
        cut.add(
            new Piece(own, new Span(own.offset() + shift, own.count()), run.tied(), run.copy()));
      }
    }
    return cut;
  }

  Layout whole() {
    return whole;
  }

  long length(int stage) {
    return stages.get(stage).length();
  }

  List<Piece> pieces(int stage) {
    return pieces.get(stage);
  }

  boolean hasTied() {
    return !tied.isEmpty();
  }

  /** The parts of a stage's slice that the other end has, too, in the same order at both. */
  List<Span> tied(int stage) {
    return stage > 0 && stage < stages.size() - 1
        ? List.of()
        : tied.stream()
            .map(stages.get(stage)::get)
            .map(t -> new Span(t.offset(), t.size()))
            .toList();
  }
}
