package org.estafette.training.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import org.estafette.cache.Cache;
import org.estafette.format.ForeignDisk;
import org.estafette.format.download.PartialFile;
import org.estafette.format.download.Retries;
import org.estafette.platform.Platform;
import org.estafette.platform.Sha256;
import org.estafette.training.config.setting.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The cache of fetched files on Windows and macOS. */
final class ForeignCacheTest {
  private static final byte[] TEXT = "some text".getBytes(UTF_8);

  private static ListedPart part(String file) {
    String digest = HexFormat.of().formatHex(Sha256.of(TEXT));
    List<ListedFile> files = List.of(new ListedFile(file, TEXT.length, digest));
    return new ListedPart(
        "data.path",
        ListedPart.Offer.SERVED,
        "",
        "data",
        TEXT.length,
        ListedPart.digest(files),
        files);
  }

  @ParameterizedTest
  @MethodSource("org.estafette.format.ForeignDisk#both")
  void anEntryShouldBeFilledUsedAndRemoved(ForeignDisk disk) throws IOException {
    ListedPart part = part("train/a.txt");
    FileCache files = new FileCache(disk.folder(), 1000, _ -> 0);
    Cache cache = new Cache(disk.folder(), OptionalLong.empty(), _ -> 0);
    CachedPart entry = files.entry(part);
    Runnable release = files.reserve(List.of(part), _ -> {});
    Path target = entry.root(part).resolve("train/a.txt");
    ListedTransfer transfer =
        new ListedTransfer(
            part.files().getFirst(), _ -> new ByteArrayInputStream(TEXT), _ -> {}, () -> {});
    assertThat(PartialFile.fetch(transfer, entry.partial(0), target, Retries.none()))
        .isEqualTo(transfer.digest());
    entry.markComplete(part);
    assertThat(entry.isComplete(part)).isTrue();
    assertThat(cache.list()).singleElement().matches(Cache.Listed::inUse);

    release.run();
    Files.createFile(entry.folder().resolve("users/killed"));
    assertThat(cache.clean(_ -> true, _ -> {})).singleElement().matches(Cache.Cleaned::removed);
    assertThat(Files.exists(entry.folder())).isFalse();
  }

  @Test
  void aNameThatLeadsToAnotherDriveShouldBeRefusedOnWindows() {
    part("D:a.txt").checkNamesOn(Platform.LINUX_X86_64);
    assertThatThrownBy(() -> part("D:a.txt").checkNamesOn(Platform.WINDOWS_X86_64))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("windows-x86_64", "D:a.txt", "rename it");
  }
}
