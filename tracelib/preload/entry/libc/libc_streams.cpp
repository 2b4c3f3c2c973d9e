// stdio. fopen and fdopen are in values_random.cpp, which also handles /dev/urandom.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/library_heap.h"
#include "tracelib/preload/entry/libc/library_load.h"
#include "tracelib/preload/features/files/descriptors.h"
#include "tracelib/preload/features/files/disk_room.h"
#include "tracelib/preload/features/files/own_writes.h"
#include "tracelib/preload/features/files/stdio_hook.h"
#include "tracelib/preload/features/inputs/logged_descriptors.h"
#include "tracelib/preload/logs/values/process_id.h"
#include "tracelib/preload/rank/memory/memory_check.h"

using namespace stopline::preload;
using namespace stopline::preload::files;

// NOLINTBEGIN(bugprone-reserved-identifier): the names are libc's
extern "C" {
ssize_t _IO_file_read(FILE* stream, void* data, ssize_t length);
ssize_t _IO_file_write(FILE* stream, const void* data, ssize_t length);
off_t _IO_file_seek(FILE* stream, off_t offset, int from);
int _IO_file_stat(FILE* stream, struct stat* status);
int _IO_file_close(FILE* stream);
}
// NOLINTEND(bugprone-reserved-identifier)

namespace {

ssize_t readStreamBuffer(FILE* stream, void* data, ssize_t length) {
    return loggedDescriptors.read(stream->_fileno, data, static_cast<size_t>(length), kCurrentOffset,
                                  [&] { return STOPLINE_NEXT(_IO_file_read)(stream, data, length); });
}

/// Every buffer of stdio passes through here, also at exit. libc returns a short count for a failure.
ssize_t writeStreamBuffer(FILE* stream, const void* data, ssize_t length) {
    const auto bytes = static_cast<size_t>(length);
    memoryCheck.noteWrite(stream->_fileno, data, bytes);
    const int earlierError = stream->_flags & _IO_ERR_SEEN;
    int error = errno;
    const auto writeFrom = [&](size_t done) {
        const ssize_t rest = length - static_cast<ssize_t>(done);
        const ssize_t count =
            STOPLINE_NEXT(_IO_file_write)(stream, static_cast<const char*>(data) + done, rest);
        error = count < rest ? errno : error;
        return count == 0 && rest != 0 ? -1 : count;
    };
    const iovec part{const_cast<void*>(data), bytes};
    const long written = loggedDescriptors.write(stream->_fileno, bytes, {&part, 1}, [&] {
        OwnWrite own(stream->_fileno);
        const long count = std::max(completed(stream->_fileno, bytes, writeFrom), 0L);
        errno = error;
        return own.done(count, bytes);
    });
    stream->_flags = (stream->_flags & ~_IO_ERR_SEEN) | (written < length ? _IO_ERR_SEEN : earlierError);
    return written;
}

off_t seekStream(FILE* stream, off_t offset, int from) {
    return loggedDescriptors.seek(stream->_fileno, offset ^ from,
                                  [&] { return STOPLINE_NEXT(_IO_file_seek)(stream, offset, from); });
}

/// The answer decides the size of the buffer, and whether it is flushed at each line.
int inspectStream(FILE* stream, struct stat* status) {
    return loggedDescriptors.ask(
        "fstat", stream->_fileno, 0, [&] { return STOPLINE_NEXT(_IO_file_stat)(stream, status); },
        Filled::object(status));
}

int closeStream(FILE* stream) {
    loggedDescriptors.close(stream->_fileno);
    return STOPLINE_NEXT(_IO_file_close)(stream);
}

/// A null `stream` stands for all file streams.
void hookStreams(const FILE* stream) {
    replaceStdioFunction("_IO_file_read", reinterpret_cast<void*>(&readStreamBuffer), stream);
    replaceStdioFunction("_IO_file_write", reinterpret_cast<void*>(&writeStreamBuffer), stream);
    replaceStdioFunction("_IO_file_seek", reinterpret_cast<void*>(&seekStream), stream);
    replaceStdioFunction("_IO_file_stat", reinterpret_cast<void*>(&inspectStream), stream);
    replaceStdioFunction("_IO_file_close", reinterpret_cast<void*>(&closeStream), stream);
}

/// Runs `open`. A replay gets a file stream in its place.
template <typename Open>
FILE* openUnnamed(InputCall& input, const char* mode, Open open) {
    FILE* stream = nullptr;
    return loggedDescriptors.openStream(
        input, nullptr, stream, [&] { return descriptorOf(stream = open()); },
        [&](const char* path) { return descriptorOf(stream = STOPLINE_NEXT(fopen)(path, mode)); });
}

} // namespace

void stopline::preload::hookFileStreams() {
    hookStreams(nullptr);
}

STOPLINE_EXPORT FILE* freopen(const char* path, const char* mode, FILE* stream) {
    // Without a path, the stream's own file is opened in another mode.
    Path own;
    const View* view = View::current();
    bool reopens = false;
    if (const KeepErrno keep; path == nullptr && view != nullptr) {
        reopens = view->pathOf(fileno(stream), own) && S_ISREG(view->find(own).state.mode);
    }
    return openStream(InputCall("freopen").named(path), reopens ? own.c_str() : path, mode, nullptr,
                      [&](const char* used, const char* usedMode, FILE*& result) {
                          return descriptorOf(result = STOPLINE_NEXT(freopen)(used, usedMode, stream));
                      });
}
STOPLINE_ALIAS(freopen64, freopen);

STOPLINE_EXPORT FILE* tmpfile() {
    InputCall input("tmpfile");
    return openUnnamed(input, "w+", [] { return STOPLINE_NEXT(tmpfile)(); });
}
STOPLINE_ALIAS(tmpfile64, tmpfile);

STOPLINE_EXPORT FILE* popen(const char* command, const char* mode) {
    const bool mayStart = mayStartCommand(command);
    InputCall input("popen");
    const LibraryScope scope; // the stream of a replay has another size
    return openUnnamed(input.named(command).changes(), mode, [&] {
        FILE* stream = mayStart ? STOPLINE_NEXT(popen)(command, mode) : nullptr;
        if (stream != nullptr && input.active()) {
            hookStreams(stream);
        }
        return stream;
    });
}

STOPLINE_EXPORT int pclose(FILE* stream) {
    loggedDescriptors.close(stream->_fileno);
    InputCall input("pclose");
    const int status = STOPLINE_NEXT(pclose)(stream); // a replay has no child, but frees the buffer too
    return static_cast<int>(input.run([status] { return status; }));
}

STOPLINE_EXPORT int fflush(FILE* stream) {
    return checkedForLateError(STOPLINE_NEXT(fflush)(stream));
}

STOPLINE_EXPORT int fclose(FILE* stream) {
    const int fd = stream->_fileno;
    setWatch(fd, Watch::None);
    endOwnWrites(fd);
    const int result = checkedForLateError(STOPLINE_NEXT(fclose)(stream));
    endOwnWrites(fd); // fclose has written the last buffer
    return result;
}
