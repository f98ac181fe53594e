package org.estafette.format.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;

/**
 * Stores documents of tokens as each tool does. Every form holds the documents in their order and
 * has no validation files. The documents must have their BOS and EOS tokens, and tokens below
 * 32,768.
 */
public enum TokenForms {
  NANO_GPT,
  NANO_GPT_WIDE,
  NUMBERED_SHARDS,
  SUBFOLDERS_OF_MIXED_WIDTHS,
  TRAIN_FOLDER,
  LLM_C_GPT2,
  LLM_C_LLAMA3,
  DATATROVE,
  DATATROVE_WIDE,
  MEGATRON_FOLDER,
  MEGATRON_PREFIX,
  MEGATRON_INDEX,
  NUMPY_SHARDS,
  NUMPY_BIG_ENDIAN,
  DOLMA,
  INPUT_IDS,
  INPUT_IDS_PADDED;

  /** Writes into a folder, which need not exist, and returns the path for {@code --data}. */
  public Path write(Path folder, List<int[]> documents) throws IOException {
    int[] all = joined(documents);
    switch (this) {
      case NANO_GPT -> {
        return put(folder, "tokens.bin", raw(2, all));
      }
      case NANO_GPT_WIDE -> put(folder, "train.bin", raw(4, all));
      case NUMBERED_SHARDS -> {
        shards(folder, all, i -> "shard_" + (9 + i) + ".bin", (_, some) -> raw(2, some));
        put(folder, "tokenize.log", "wrote a shard\n".repeat(50).getBytes(UTF_8));
      }
      case SUBFOLDERS_OF_MIXED_WIDTHS ->
          shards(folder, all, i -> "part" + i + "/train.bin", (i, some) -> raw(2 << i, some));
      case TRAIN_FOLDER ->
          shards(folder, all, i -> "train/0000" + i + ".bin", (_, some) -> raw(2, some));
      case LLM_C_GPT2, LLM_C_LLAMA3 ->
          shards(
              folder,
              all,
              i -> "fineweb_train_00000" + i + ".bin",
              (_, some) -> llmC(this == LLM_C_GPT2 ? 2 : 4, some));
      case DATATROVE, DATATROVE_WIDE -> {
        for (int i = 0; i < 3; i++) {
          String name = "0000" + i + "_00000_shuffled.ds";
          datatrove(folder, name, this == DATATROVE ? 2 : 4, third(documents, i));
        }
      }
      case MEGATRON_FOLDER -> {
        for (int i = 0; i < 3; i++) {
          megatron(folder, "part" + i + "_text_document", i == 0 ? 4 : 8, third(documents, i));
        }
        put(
            folder,
            "part0_text_document/cache/GPTDataset_indices/0a-GPTDataset-train-sample_index.npy",
            numpy(1, "<i4", "(4,)", raw(4, 0, 70_000, 1, 9)));
      }
      case MEGATRON_PREFIX, MEGATRON_INDEX -> {
        megatron(folder, "web_text_document", this == MEGATRON_PREFIX ? 8 : 4, documents);
        return folder.resolve("web_text_document" + (this == MEGATRON_INDEX ? ".idx" : ""));
      }
      case NUMPY_SHARDS ->
          shards(
              folder,
              all,
              i -> "edufineweb_train_00000" + i + ".npy",
              (i, some) ->
                  numpy(
                      1 + i,
                      List.of("<u2", "<i4", "<i8").get(i),
                      "(" + some.length + ",)",
                      raw(2 << i, some)));
      case NUMPY_BIG_ENDIAN -> {
        byte[] swapped = raw(4, Arrays.stream(all).map(Integer::reverseBytes).toArray());
        return put(folder, "tokens.npy", numpy(1, ">u4", "(1, " + all.length + ")", swapped));
      }
      case DOLMA -> shards(folder, all, i -> "part-" + i + "-00000.npy", (_, some) -> raw(4, some));
      case INPUT_IDS -> {
        for (int i = 0; i < 3; i++) {
          put(folder, "part-" + i + ".jsonl", lines(third(documents, i), 0));
        }
      }
      case INPUT_IDS_PADDED -> {
        return put(folder, "rows.jsonl", lines(documents, 3));
      }
    }
    return folder;
  }

  @FunctionalInterface
  private interface Shard {
    byte[] content(int number, int[] tokens);
  }

  /** Three files of very unequal sizes, cut without regard to documents. */
  private static void shards(Path folder, int[] all, IntFunction<String> names, Shard shard)
      throws IOException {
    int[] cuts = {0, all.length / 5, all.length - Math.min(12, all.length / 2), all.length};
    for (int i = 0; i < 3; i++) {
      put(folder, names.apply(i), shard.content(i, Arrays.copyOfRange(all, cuts[i], cuts[i + 1])));
    }
  }

  private static List<int[]> third(List<int[]> documents, int which) {
    return documents.subList(documents.size() * which / 3, documents.size() * (which + 1) / 3);
  }

  /** The tokens that an evaluation reads at a path, in their order. */
  public static int[] read(DataFolder data, Path path, String... options) {
    int count = (int) DataFolder.validationTokens(data.measure(path, options));
    Dataset dataset = data.open(path, true, 1, count - 1, options);
    Batch.Tokens window = (Batch.Tokens) dataset.newBatch(1);
    dataset.fillValidation(window, 0);
    return IntStream.concat(IntStream.of(window.inputs()[0]), Arrays.stream(window.targets()))
        .toArray();
  }

  public static int[] joined(List<int[]> documents) {
    return documents.stream().flatMapToInt(Arrays::stream).toArray();
  }

  /** Little-endian numbers without a header. */
  public static byte[] raw(int width, int... tokens) {
    byte[] bytes = new byte[width * tokens.length];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) ((long) tokens[i / width] >> (8 * (i % width)));
    }
    return bytes;
  }

  private static byte[] llmC(int width, int[] tokens) {
    int[] header = {width == 2 ? 20240520 : 20240801, width == 2 ? 1 : 7, tokens.length};
    return concat(raw(4, Arrays.copyOf(header, 256)), raw(width, tokens));
  }

  public static byte[] numpy(int version, String type, String shape, byte[] data) {
    String fields = "{'descr': '" + type + "', 'fortran_order': False, 'shape': " + shape + ", }";
    int lengthBytes = version == 1 ? 2 : 4;
    String header = fields + " ".repeat(128 - 9 - lengthBytes - fields.length()) + "\n";
    return concat(
        new byte[] {(byte) 0x93, 'N', 'U', 'M', 'P', 'Y', (byte) version, 0},
        raw(lengthBytes, header.length()),
        header.getBytes(UTF_8),
        data);
  }

  public static void datatrove(Path folder, String name, int width, List<int[]> documents)
      throws IOException {
    int[] all = joined(documents);
    put(folder, name, raw(width, all));
    int[] ends = documents.stream().mapToInt(document -> document.length).toArray();
    Arrays.parallelPrefix(ends, Integer::sum);
    put(folder, name + ".index", raw(8, ends));
    String metadata = String.format(Locale.ROOT, "a/b|%d\n%d\n1.2 kT", width, all.length);
    put(folder, name + ".metadata", metadata.getBytes(UTF_8));
  }

  /** The code of the type is 1 for uint8, 4 for int32, 7 for float32 or 8 for uint16. */
  public static void megatron(Path folder, String prefix, int code, List<int[]> documents)
      throws IOException {
    int width = code == 1 ? 1 : code == 8 ? 2 : 4;
    int count = documents.size();
    ByteBuffer index = ByteBuffer.allocate(42 + 20 * count).order(ByteOrder.LITTLE_ENDIAN);
    index.put("MMIDIDX\0\0".getBytes(UTF_8)).putLong(1).put((byte) code);
    index.putLong(count).putLong(count + 1L);
    documents.forEach(document -> index.putInt(document.length));
    long offset = 0;
    for (int[] document : documents) {
      index.putLong(offset);
      offset += (long) width * document.length;
    }
    IntStream.rangeClosed(0, count).forEach(index::putLong);
    put(folder, prefix + ".idx", index.array());
    put(folder, prefix + ".bin", raw(width, joined(documents)));
  }

  private static byte[] lines(List<int[]> documents, int padding) {
    return documents.stream()
        .map(tokens -> {
          int[] padded = Arrays.copyOf(tokens, tokens.length + padding);
          int[] mask = new int[padded.length];
          Arrays.fill(mask, 0, tokens.length, 1);
          String more = padding == 0 ? "" : ", \"attention_mask\": " + Arrays.toString(mask);
          return "{\"input_ids\": " + Arrays.toString(padded) + more + "}\n";
        })
        .collect(Collectors.joining())
        .getBytes(UTF_8);
  }

  private static byte[] concat(byte[]... parts) {
    ByteBuffer all = ByteBuffer.allocate(Arrays.stream(parts).mapToInt(part -> part.length).sum());
    Arrays.stream(parts).forEach(all::put);
    return all.array();
  }

  private static Path put(Path folder, String name, byte[] content) throws IOException {
    Files.createDirectories(folder.resolve(name).getParent());
    return Files.write(folder.resolve(name), content);
  }
}
