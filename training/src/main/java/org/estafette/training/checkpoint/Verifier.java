package org.estafette.training.checkpoint;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.estafette.format.ModelFileException;
import org.estafette.format.safetensors.SafetensorsFile;
import org.estafette.format.safetensors.SafetensorsHeader;
import org.estafette.format.safetensors.StoredTensor;
import org.estafette.format.safetensors.WeightFiles;
import org.estafette.notice.Texts;
import org.estafette.training.checkpoint.Manifest.FileEntry;
import org.estafette.training.checkpoint.Manifest.TensorEntry;
import org.estafette.training.checkpoint.Verification.Problem;
import org.jspecify.annotations.Nullable;

/** Checks a checkpoint's folder against its manifest. */
final class Verifier {
  /** A manifest contains names only; a larger file cannot be one. */
  private static final long LARGEST_MANIFEST = 256L << 20;

  private static final Set<String> WEIGHTS =
      Set.of(WeightFiles.MODEL, WeightFiles.ADAPTERS, WeightFiles.INDEX);

  private final Path folder;
  private final List<Problem> problems = new ArrayList<>();
  private int tensors;
  private long bytes;

  Verifier(Path folder) {
    this.folder = folder;
  }

  Verification verify() {
    Manifest manifest = manifest();
    if (manifest != null) {
      for (FileEntry entry : manifest.files()) {
        try {
          file(entry);
        } catch (NoSuchFileException e) {
          problem(entry.name(), "the file is missing (expected " + entry.bytes() + " bytes)");
        } catch (IOException e) {
          problem(entry.name(), e.toString());
        }
      }
      // A composite model is intact even without its extension, so that nothing sets it aside.
      if (manifest.schema() != Manifest.COMPOSITE
          && manifest.files().stream().noneMatch(f -> WEIGHTS.contains(f.name()))) {
        problem(Manifest.NAME, "it does not list " + WeightFiles.MODEL);
      }
    }
    return new Verification(
        folder,
        manifest == null ? null : manifest.run(),
        manifest == null ? -1 : manifest.version(),
        manifest == null ? 0 : manifest.files().size(),
        tensors,
        bytes,
        problems);
  }

  private @Nullable Manifest manifest() {
    try {
      Manifest manifest = readManifest(folder);
      String name = CheckpointStore.folderName(manifest.version());
      // Users may rename it, say to "best", but not to another version: that would mislead
      // the search for the newest checkpoint.
      if (CheckpointStore.isVersion(folder) && !folder.endsWith(name)) {
        problem(
            Manifest.NAME,
            Texts.format(
                "version=%s does not match the folder's name (expected a folder named %s)",
                manifest.version(), name));
      }
      return manifest;
    } catch (NoSuchFileException e) {
      problem(Manifest.NAME, "the file is missing: this is not a finished checkpoint");
    } catch (IOException e) {
      problem(Manifest.NAME, e.toString());
    }
    return null;
  }

  static Manifest readManifest(Path folder) throws IOException {
    Path file = folder.resolve(Manifest.NAME);
    long size = Files.size(file);
    if (size > LARGEST_MANIFEST) {
      throw new CheckpointException(
          file + ": " + size + " bytes (expected at most " + LARGEST_MANIFEST + ")");
    }
    return Manifest.decode(file.toString(), Files.readAllBytes(file));
  }

  private void file(FileEntry entry) throws IOException {
    if (!Checkpoint.isFileName(entry.name())) {
      problem(entry.name(), "not a valid name for a checkpoint's file");
      return;
    }
    Path file = folder.resolve(entry.name());
    long size = Files.size(file);
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      problem(entry.name(), "not a regular file");
      return;
    }
    if (size != entry.bytes()) {
      String text = "the file has " + size + " bytes (expected " + entry.bytes() + ")";
      problem(entry.name(), firstTruncatedTensor(entry, size), Math.min(size, entry.bytes()), text);
      return;
    }
    int before = problems.size();
    if (entry.name().endsWith(".safetensors")) {
      safetensors(file, entry);
    }
    String crc = Manifest.hex(crc(file));
    bytes += size;
    if (!crc.equals(entry.crc32c()) && problems.size() == before) {
      // No tensor is damaged, so the damage is in the header.
      problem(entry.name(), null, 0, "crc32c=" + crc + " (expected " + entry.crc32c() + ")");
    }
  }

  private static @Nullable String firstTruncatedTensor(FileEntry entry, long size) {
    for (TensorEntry t : entry.tensors()) {
      if (t.offset() + t.bytes() > size) {
        return t.name();
      }
    }
    return null;
  }

  private void safetensors(Path path, FileEntry entry) throws IOException {
    try (SafetensorsFile file = SafetensorsFile.open(path)) {
      if (file.tensors().size() != entry.tensors().size()) {
        String text = file.tensors().size() + " tensors (expected " + entry.tensors().size() + ")";
        problem(entry.name(), null, SafetensorsHeader.LENGTH_BYTES, text);
      }
      entry.tensors().forEach(expected -> tensor(file, entry.name(), expected));
    } catch (ModelFileException e) {
      problem(entry.name(), null, SafetensorsHeader.LENGTH_BYTES, String.valueOf(e.getMessage()));
    }
  }

  private void tensor(SafetensorsFile file, String name, TensorEntry expected) {
    StoredTensor seen = file.find(expected.name());
    if (seen == null) {
      problem(name, expected.name(), expected.offset(), "the tensor is missing");
      return;
    }
    tensors++;
    StoredTensor wanted =
        new StoredTensor(
            expected.name(),
            expected.dtype(),
            expected.shape(),
            expected.offset(),
            expected.bytes());
    if (!seen.equals(wanted)) {
      problem(name, seen.name(), seen.offset(), seen + " (expected " + wanted + ")");
      return;
    }
    String crc = Manifest.hex(file.checksum(seen));
    if (!crc.equals(expected.crc32c())) {
      String text =
          "crc32c=" + crc + " of " + seen.bytes() + " bytes (expected " + expected.crc32c() + ")";
      problem(name, seen.name(), seen.offset(), text);
      return;
    }
    long bad = file.firstNonFinite(seen);
    if (bad >= 0) {
      String text = "element " + bad + " is NaN or infinite (expected finite numbers)";
      problem(name, seen.name(), seen.offset() + bad * seen.dtype().bytes(), text);
    }
  }

  private static int crc(Path file) throws IOException {
    CRC32C crc = new CRC32C();
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      int size = Math.clamp(channel.size(), 1, 1 << 20);
      ByteBuffer chunk = ByteBuffer.allocateDirect(size);
      while (channel.read(chunk) >= 0) {
        crc.update(chunk.flip());
        chunk.clear();
      }
    }
    return (int) crc.getValue();
  }

  private void problem(String file, String text) {
    problem(file, null, -1, text);
  }

  private void problem(String file, @Nullable String tensor, long offset, String text) {
    problems.add(new Problem(file, tensor, offset, text));
  }
}
