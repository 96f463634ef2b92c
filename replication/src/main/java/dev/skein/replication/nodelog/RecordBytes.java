package dev.skein.replication.nodelog;

import java.io.IOException;

/**
 * Parts of one record's payload, as the disk had them at some moment since it was opened. Nothing is verified, and the
 * record may be moved or erased meanwhile, so the reader needs checksums of its own.
 */
public interface RecordBytes {

    /** Of the whole payload. */
    int size();

    /** Reads a range within the payload. */
    byte[] read(int offset, int length) throws IOException;
}
