package org.estafette.memory;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apiguardian.api.API;
import org.estafette.notice.Require;

/**
 * The position of each named tensor inside a flat vector. Tensors start at multiples of {@link
 * #ALIGNMENT} elements, which is a 64-byte boundary in a float32 vector; the padding in between
 * stays zero.
 */
@API(status = API.Status.STABLE)
public final class Layout {
  /** Alignment of tensors, in elements: 16 float32 are one 64-byte cache line. */
  public static final int ALIGNMENT = 16;

  private final Map<String, TensorSpec> byName;
  private final long length;
  private final long parameters;
  private final List<HiddenWeights> hidden;
  private final int hiddenBefore;

  private Layout(
      Map<String, TensorSpec> byName, long length, List<HiddenWeights> hidden, int hiddenBefore) {
    this.byName = byName;
    this.length = length;
    this.hidden = hidden;
    this.hiddenBefore = hiddenBefore;
    this.parameters = byName.values().stream().mapToLong(TensorSpec::size).sum();
  }

  /** Starts a layout. */
  public static Builder builder() {
    return new Builder();
  }

  /** A layout with a single one-dimensional tensor. */
  public static Layout of(String name, int size) {
    return builder().add(name, size).build();
  }

  /** The tensors, ordered by offset. */
  public List<TensorSpec> tensors() {
    return List.copyOf(byName.values());
  }

  /**
   * The weights of hidden layers, ordered by offset. If the model marked none, these are all
   * tensors with two or more dimensions but the first and the last, which are usually the embedding
   * and the output.
   */
  public List<HiddenWeights> hidden() {
    return hidden;
  }

  /** Elements of the flat vector, padding included. */
  public long length() {
    return length;
  }

  /** Number of parameters: all elements except padding. */
  public long parameters() {
    return parameters;
  }

  /**
   * The tensor called {@code name}.
   *
   * @throws IllegalArgumentException if there is none
   */
  public TensorSpec get(String name) {
    TensorSpec spec = byName.get(name);
    if (spec == null) {
      throw new IllegalArgumentException(
          "no tensor named " + name + " (expected one of " + byName.keySet() + ")");
    }
    return spec;
  }

  /** Those of its tensors that have these names, in the same order but at offsets of their own. */
  public Layout only(Set<String> names) {
    Map<TensorSpec, Integer> parts = new HashMap<>();
    hidden.forEach(weights -> parts.put(weights.tensor(), weights.parts()));
    Builder builder = builder();
    for (TensorSpec tensor : byName.values()) {
      if (names.contains(tensor.name())) {
        builder.add(tensor.name(), tensor.shape().stream().mapToInt(Integer::intValue).toArray());
        if (parts.containsKey(tensor)) {
          builder.hidden(parts.get(tensor));
        }
      }
    }
    Layout part = builder.build();
    long before = hidden.stream().takeWhile(h -> !names.contains(h.tensor().name())).count();
    return new Layout(
        part.byName, part.length, List.copyOf(builder.hidden), hiddenBefore + (int) before);
  }

  /** For {@linkplain #only a part} of a layout, the hidden weights that come before its own. */
  public int hiddenBefore() {
    return hiddenBefore;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Layout that
        && that.length == length
        && that.tensors().equals(tensors());
  }

  @Override
  public int hashCode() {
    return byName.hashCode();
  }

  @Override
  public String toString() {
    return "Layout[" + byName.size() + " tensors, " + parameters + " parameters]";
  }

  /** Builds a layout. */
  public static final class Builder {
    private final List<TensorSpec> tensors = new ArrayList<>();
    private final List<HiddenWeights> hidden = new ArrayList<>();
    private long end;

    /** Appends a tensor. */
    public Builder add(String name, int... shape) {
      TensorSpec spec = new TensorSpec(name, Arrays.stream(shape).boxed().toList(), end);
      tensors.add(spec);
      end = Math.ceilDiv(Math.addExact(end, spec.size()), ALIGNMENT) * ALIGNMENT;
      return this;
    }

    /** Marks the tensor added last as the weights of a hidden layer. */
    public Builder hidden() {
      return hidden(1);
    }

    /**
     * Marks the tensor added last as the weights of a hidden layer that consist of several
     * matrices.
     *
     * @param parts see {@link HiddenWeights}
     * @throws IllegalArgumentException if the tensor cannot be divided like this
     */
    public Builder hidden(int parts) {
      Require.state(!tensors.isEmpty(), "no tensor to mark as hidden (expected add before hidden)");
      hidden.add(new HiddenWeights(tensors.getLast(), parts));
      return this;
    }

    /**
     * Builds the layout.
     *
     * @throws IllegalArgumentException if two tensors have the same name
     */
    public Layout build() {
      Map<String, TensorSpec> byName = new LinkedHashMap<>();
      for (TensorSpec t : tensors) {
        if (byName.put(t.name(), t) != null) {
          throw new IllegalArgumentException("two tensors are named " + t.name());
        }
      }
      return new Layout(byName, end, hidden.isEmpty() ? inner() : List.copyOf(hidden), 0);
    }

    /** All matrices but the first and the last. */
    private List<HiddenWeights> inner() {
      List<HiddenWeights> matrices =
          tensors.stream()
              .filter(t -> t.shape().size() >= 2)
              .map(t -> new HiddenWeights(t, 1))
              .toList();
      return matrices.size() < 3 ? List.of() : matrices.subList(1, matrices.size() - 1);
    }
  }
}
