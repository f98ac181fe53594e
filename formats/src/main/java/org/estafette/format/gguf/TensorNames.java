package org.estafette.format.gguf;

import java.util.Map;

/**
 * Translates the names of tensors into those of llama.cpp.
 *
 * @param block what stands before the number of a block
 * @param modules llama.cpp's name for each module, without the block and "weight" or "bias"
 */
record TensorNames(String block, Map<String, String> modules) {
  /**
   * @throws IllegalArgumentException if llama.cpp has no such tensor
   */
  String of(String tensor) {
    int from = tensor.startsWith(block) ? tensor.indexOf('.', block.length()) + 1 : 0;
    int to = tensor.lastIndexOf('.');
    String module = modules.get(tensor.substring(from, to));
    if (module == null) {
      throw new IllegalArgumentException("llama.cpp has no place for the tensor " + tensor);
    }
    String number = from == 0 ? "" : "blk." + tensor.substring(block.length(), from);
    return number + module + tensor.substring(to);
  }
}
