package org.estafette.format.data;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.github.luben.zstd.Zstd;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Stores documents of text in each form and layout. All keep their order, and have no splits. */
enum TextForms {
  SEPARATED,
  SEPARATED_BY_WINDOWS,
  SEPARATED_IN_UTF_16,
  SEPARATED_GZIP,
  SEPARATED_SHARDS,
  FILE_FOR_EACH,
  ZIP,
  JSON_LINES,
  JSON_ARRAY,
  JSON_SHARDS_ZSTD,
  CSV,
  PARQUET_SHARDS,
  ARROW;

  private static final int SHARDS = 3;

  /** Writes into a folder, which need not exist, and returns the path for {@code --data}. */
  Path write(Path folder, List<String> documents) throws IOException {
    return switch (this) {
      case SEPARATED -> put(folder, "all.txt", separated(documents).getBytes(UTF_8));
      case SEPARATED_BY_WINDOWS -> {
        String spaced = "\uFEFF" + String.join("\n\n<|endoftext|>\n\n", documents) + "\n";
        yield put(folder, "all.txt", spaced.replace("\n", "\r\n").getBytes(UTF_8));
      }
      case SEPARATED_IN_UTF_16 -> put(folder, "all.txt", separated(documents).getBytes(UTF_16));
      case SEPARATED_GZIP -> put(folder, "all.txt.gz", gzip(separated(documents)));
      case SEPARATED_SHARDS ->
          shards(folder, "source-%d/part.txt", documents, some -> separated(some).getBytes(UTF_8));
      case FILE_FOR_EACH -> {
        for (int i = 0; i < documents.size(); i++) {
          put(folder, name(i), documents.get(i).getBytes(UTF_8));
        }
        yield folder;
      }
      case ZIP -> put(folder, "all.zip", zip(documents));
      case JSON_LINES -> put(folder, "all.jsonl", json(documents, "\n").getBytes(UTF_8));
      case JSON_ARRAY ->
          put(folder, "all.json", ("[" + json(documents, ",") + "]").getBytes(UTF_8));
      case JSON_SHARDS_ZSTD ->
          shards(
              folder,
              "train-%d.jsonl.zst",
              documents,
              some -> Zstd.compress(json(some, "\n").getBytes(UTF_8)));
      case CSV -> {
        String rows = documents.stream().map(text -> "1,\"" + text + "\"\n").collect(joining());
        yield put(folder, "all.csv", ("id,text\n" + rows).getBytes(UTF_8));
      }
      case PARQUET_SHARDS ->
          shards(folder, "data/train-0000%d-of-00003.parquet", documents, ColumnFiles::parquet);
      case ARROW -> put(folder, "data-00000-of-00001.arrow", ColumnFiles.arrow(documents));
    };
  }

  @FunctionalInterface
  private interface Shard {
    byte[] content(List<String> documents);
  }

  private static Path shards(Path folder, String names, List<String> documents, Shard shard)
      throws IOException {
    for (int i = 0; i < SHARDS; i++) {
      List<String> some =
          documents.subList(documents.size() * i / SHARDS, documents.size() * (i + 1) / SHARDS);
      put(folder, names.replace("%d", Integer.toString(i)), shard.content(some));
    }
    return folder;
  }

  private static String name(int document) {
    return String.format(Locale.ROOT, "%05d.txt", document);
  }

  private static String separated(List<String> documents) {
    return documents.stream().map(text -> text + "\n<|endoftext|>\n").collect(joining());
  }

  private static String json(List<String> documents, String between) {
    return documents.stream()
        .map(text -> JsonNodeFactory.instance.objectNode().put("text", text).toString())
        .collect(joining(between));
  }

  private static byte[] gzip(String text) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(text.getBytes(UTF_8));
    }
    return bytes.toByteArray();
  }

  private static byte[] zip(List<String> documents) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(bytes)) {
      for (int i = 0; i < documents.size(); i++) {
        out.putNextEntry(new ZipEntry(name(i)));
        out.write(documents.get(i).getBytes(UTF_8));
      }
    }
    return bytes.toByteArray();
  }

  private static Path put(Path folder, String name, byte[] content) throws IOException {
    Files.createDirectories(folder.resolve(name).getParent());
    return Files.write(folder.resolve(name), content);
  }
}
