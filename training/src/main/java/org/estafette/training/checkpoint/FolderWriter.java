package org.estafette.training.checkpoint;

import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.commons.io.function.IOConsumer;
import org.estafette.format.IndentedJson;
import org.estafette.format.safetensors.SafetensorsWriter;
import org.estafette.format.safetensors.StoredTensor;
import org.estafette.training.checkpoint.Manifest.FileEntry;
import org.estafette.training.checkpoint.Manifest.TensorEntry;

/** Writes the files of a checkpoint or an exported model, and records their checksums. */
public final class FolderWriter {
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(SerializationFeature.INDENT_OUTPUT)
          .defaultPrettyPrinter(IndentedJson.printer())
          .build();

  private final DurableFiles disk;
  private final Path folder;
  private final List<FileEntry> entries = new ArrayList<>();

  /** Writes into a folder that exists. */
  public FolderWriter(Path folder) {
    this(new DurableFiles(CrashPoints.NONE), folder);
  }

  FolderWriter(DurableFiles disk, Path folder) {
    this.disk = disk;
    this.folder = folder;
  }

  public void json(String name, Object value) throws IOException {
    files(Map.of(name, JSON.writeValueAsBytes(value)));
  }

  public void files(Map<String, byte[]> files) throws IOException {
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      Path path = folder.resolve(file.getKey());
      Path inner = file.getKey().contains("/") ? path.getParent() : null;
      if (inner != null && !Files.isDirectory(inner)) {
        disk.makeFolder(inner);
      }
      add(file.getKey(), disk.write(path, file.getValue()), List.of());
      if (inner != null) {
        disk.forceFolder(inner);
      }
    }
  }

  public void tensors(String name, SafetensorsWriter writer) throws IOException {
    List<TensorEntry> tensors = new ArrayList<>();
    IOConsumer<SafetensorsWriter.Sink> content =
        sink -> writer.writeTo(sink).forEach((t, crc) -> tensors.add(entry(t, crc)));
    add(name, disk.write(folder.resolve(name), content), tensors);
  }

  /** The manifest entries of the files written so far. */
  List<FileEntry> entries() {
    return entries;
  }

  private void add(String name, DurableFiles.Written written, List<TensorEntry> tensors) {
    entries.add(new FileEntry(name, written.bytes(), Manifest.hex(written.crc32c()), tensors));
  }

  private static TensorEntry entry(StoredTensor t, int crc) {
    return new TensorEntry(
        t.name(), t.dtype(), t.shape(), t.offset(), t.bytes(), Manifest.hex(crc));
  }
}
