package org.estafette.algorithm.tokenizer;

import com.google.auto.service.AutoService;
import java.util.Map;
import java.util.Set;
import org.estafette.algorithm.method.MethodInfo;

/** Provides the byte tokenizer, which needs no files. */
@AutoService(TokenizerProvider.class)
public final class ByteTokenizerProvider implements TokenizerProvider {
  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("bytes", "Each byte is a token; needs no files.");
  }

  @Override
  public boolean reads(Set<String> names) {
    // Byte-level models were once saved without tokenizer files.
    return Set.of("generation_config.json").containsAll(names);
  }

  @Override
  public Tokenizer open(Map<String, byte[]> files) {
    return new ByteTokenizer();
  }
}
