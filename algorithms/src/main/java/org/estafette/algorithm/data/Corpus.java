package org.estafette.algorithm.data;

import java.util.List;

/**
 * Texts, in a stable order.
 *
 * @param documents the texts; empty ones are allowed and contribute no tokens
 */
public record Corpus(List<Document> documents) {
  public Corpus {
    documents = List.copyOf(documents);
  }

  public long size() {
    return documents.stream().mapToLong(Document::size).sum();
  }

  @Override
  public String toString() {
    return "Corpus[" + documents.size() + " documents, " + size() + " bytes]";
  }
}
