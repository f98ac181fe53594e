package org.estafette.platform;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Files and folders that only their owner may use: by POSIX permissions where a path's file system
 * has them, and otherwise by an access control list.
 */
public record OwnerOnly(Platform platform) {
  private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");
  private static final Set<PosixFilePermission> FOLDER =
      PosixFilePermissions.fromString("rwx------");

  private static final FileAttribute<?>[] NONE = {};

  /** The permissions of the group and of everybody else, as bits. */
  private static final int OF_OTHERS = 0b111_111;

  private static boolean posix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  /** Creates and opens a file that does not exist. Others can never read it, not even briefly. */
  public FileChannel createFile(Path file, OpenOption... options) throws IOException {
    Set<OpenOption> all = new HashSet<>(List.of(options));
    all.add(StandardOpenOption.CREATE_NEW);
    FileChannel channel = FileChannel.open(file, all, attribute(file, false));
    try {
      dropInherited(file);
      return channel;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /** Creates a folder that does not exist, in one that does. */
  public Path createFolder(Path folder) throws IOException {
    return dropInherited(Files.createDirectory(folder, attribute(folder, true)));
  }

  /** Creates a folder and all that are missing above it. Those that exist stay as they are. */
  public Path createFolders(Path folder) throws IOException {
    if (Files.isDirectory(folder)) {
      return folder;
    }
    if (posix(folder)) {
      return Files.createDirectories(folder, attribute(folder, true));
    }
    close(Files.createDirectories(folder));
    return folder;
  }

  /** Creates a file unless it exists, for a writer that would not choose its permissions. */
  public Path ensureFile(Path file) throws IOException {
    try {
      Files.createFile(file, posix(file) ? new FileAttribute<?>[] {attribute(file, false)} : NONE);
    } catch (FileAlreadyExistsException e) {
      // An earlier release may have left it open.
    }
    close(file);
    return file;
  }

  /**
   * Takes an ordinary file or a folder away from all other users, if it is this user's and its file
   * system can. Returns whether it has.
   */
  public boolean close(Path path) {
    try {
      Path real = path.toRealPath();
      if (!(Files.isRegularFile(real) || Files.isDirectory(real)) || !isOwn(real)) {
        return false;
      }
      restrict(real);
      return !posix(real) || FOLDER.containsAll(Files.getPosixFilePermissions(real));
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  /**
   * Whether a folder that the user has named serves other purposes too, so that its permissions are
   * not Estafette's to change: the current folder, the home, one above these, or a mounted volume.
   */
  public boolean hasOtherUses(Path folder) throws IOException {
    Path real = folder.toRealPath();
    Path above = real.getParent();
    for (String used : List.of("", System.getProperty("user.home", ""))) {
      Path path = Path.of(used);
      if (Files.exists(path) && path.toRealPath().startsWith(real)) {
        return true;
      }
    }
    return above == null
        || (real.getFileSystem().supportedFileAttributeViews().contains("unix")
            && !Files.getAttribute(real, "unix:dev").equals(Files.getAttribute(above, "unix:dev")));
  }

  /**
   * From now on, all that this process and its children create is for their user alone. Windows has
   * no such setting.
   */
  public void closeNewFiles() {
    if (platform.os() != Platform.Os.WINDOWS) {
      SystemLibrary.OWN.call("umask", OF_OTHERS);
    }
  }

  /** Creates a folder with a new name that starts with {@code prefix}. */
  public Path createTempFolder(Path parent, String prefix) throws IOException {
    return dropInherited(Files.createTempDirectory(parent, prefix, attribute(parent, true)));
  }

  private static FileAttribute<?> attribute(Path place, boolean folder) throws IOException {
    return posix(place)
        ? PosixFilePermissions.asFileAttribute(folder ? FOLDER : FILE)
        : AccessLists.forUser(place.getFileSystem(), folder);
  }

  /** Windows may add the entries of the folder's list to that of a new file. */
  private Path dropInherited(Path created) throws IOException {
    if (!posix(created)) {
      restrict(created);
    }
    return created;
  }

  /** Takes an existing file or folder away from all other users. */
  public void restrict(Path path) throws IOException {
    boolean folder = Files.isDirectory(path);
    FileAttribute<?> attribute = attribute(path, folder);
    Files.setAttribute(path, attribute.name(), attribute.value());
  }

  /**
   * Takes a folder without links away from all other users, with all that it holds. Windows lets
   * everybody pass through a closed folder, and elsewhere somebody may have opened an inner one
   * already, so each entry is closed too.
   */
  public void restrictAll(Path folder) throws IOException {
    restrict(folder);
    if (Files.isDirectory(folder)) {
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
        for (Path entry : entries) {
          restrictAll(entry);
        }
      }
    }
  }

  /** Whether a file belongs to the user of this process. Links are not followed. */
  public boolean isOwn(Path path) throws IOException {
    if (!posix(path)) {
      return AccessLists.trusted(path.getFileSystem())
          .contains(Files.getOwner(path, LinkOption.NOFOLLOW_LINKS));
    }
    if (platform.os() == Platform.Os.LINUX) { // In a container the user may have no name.
      Object uid = Files.getAttribute(Path.of("/proc/self"), "unix:uid");
      return uid.equals(Files.getAttribute(path, "unix:uid", LinkOption.NOFOLLOW_LINKS));
    }
    return AccessLists.user(path.getFileSystem())
        .equals(Files.getOwner(path, LinkOption.NOFOLLOW_LINKS));
  }

  /**
   * Says how others can get at a file with a secret, and the remedy; null if they cannot. Read
   * access for the group is accepted if this user cannot write to the folder: orchestrators mount
   * secrets for unprivileged processes that way.
   */
  public @Nullable String exposure(Path file) throws IOException {
    if (!posix(file)) {
      return AccessLists.exposure(file);
    }
    Path folder = file.toAbsolutePath().getParent();
    Set<PosixFilePermission> granted = Files.getPosixFilePermissions(file);
    return folder == null || !exposed(granted, Files.isWritable(folder))
        ? null
        : file
            + " has permissions "
            + PosixFilePermissions.toString(granted)
            + " (expected rw-------); chmod 600 "
            + file;
  }

  /**
   * @param own whether this user can change the folder
   */
  static boolean exposed(Set<PosixFilePermission> granted, boolean own) {
    Set<PosixFilePermission> others =
        EnumSet.of(
            PosixFilePermission.GROUP_WRITE,
            PosixFilePermission.OTHERS_READ,
            PosixFilePermission.OTHERS_WRITE);
    if (own) {
      others.add(PosixFilePermission.GROUP_READ);
    }
    return granted.stream().anyMatch(others::contains);
  }
}
