package org.estafette.training.files;

import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.function.IntConsumer;
import org.apache.commons.io.function.IOFunction;
import org.estafette.format.download.PartialFile;
import org.estafette.format.download.Transfer;
import org.estafette.platform.Sha256;

/**
 * A file of the manifest on its way from the coordinator, or from a copy on this disk.
 *
 * @param bytes reads the file from an offset on
 * @param again is called before it is fetched a second time
 */
record ListedTransfer(
    ListedFile file, IOFunction<Long, InputStream> bytes, IntConsumer progress, Runnable again)
    implements Transfer {

  @Override
  public long size() {
    return file.size();
  }

  @Override
  public String digest() {
    return file.sha256();
  }

  @Override
  public MessageDigest newDigest() {
    return Sha256.start();
  }

  @Override
  public InputStream open(PartialFile partial) throws IOException {
    return bytes.apply(partial.length());
  }

  @Override
  public void arrived(int count, long length) {
    progress.accept(count);
  }

  @Override
  public void startsAgain() {
    again.run();
  }
}
