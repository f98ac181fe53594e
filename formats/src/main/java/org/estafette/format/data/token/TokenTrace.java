package org.estafette.format.data.token;

import java.util.List;
import org.estafette.algorithm.data.CorpusPiece;
import org.estafette.algorithm.data.TracedData;

/** Where the tokens of a text have come from; see {@link TracedData}. */
public record TokenTrace(List<CorpusPiece> pieces, String digest) {
  public static final TokenTrace UNKNOWN = new TokenTrace(List.of(), "");
}
