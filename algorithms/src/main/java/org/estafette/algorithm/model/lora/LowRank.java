package org.estafette.algorithm.model.lora;

/**
 * The adapter of one matrix: W = W₀ + scale·B·A.
 *
 * @param matrix its name in the model's layout
 * @param rank rows of A and columns of B
 */
public record LowRank(String matrix, Kind kind, int rank, double scale) {
  /** How a matrix is stored and used. */
  public enum Kind {
    /** Outputs × inputs. */
    LINEAR,
    /** Inputs × outputs, as in GPT-2's blocks. */
    TRANSPOSED,
    /** A table with a row for each token or position. */
    EMBEDDING
  }

  /** The name of the module that the matrix belongs to. */
  public String module() {
    return matrix.replaceFirst("\\.weight$", "");
  }

  /** The name of A, as in Python's peft. */
  public String a() {
    return name("A");
  }

  /** The name of B, as in Python's peft. */
  public String b() {
    return name("B");
  }

  private String name(String which) {
    return module()
        + (kind == Kind.EMBEDDING ? ".lora_embedding_" + which : ".lora_" + which + ".weight");
  }
}
