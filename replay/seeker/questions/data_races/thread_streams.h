#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/protocol/mark.h"
#include "replay/seeker/mechanisms/translation/thread_stream.h"
#include "replay/seeker/questions/data_races/vector_clock.h"

#include <span>

namespace stopline::races {

/// Gets the events of all threads in an order in which they can have happened. A thread's accesses come
/// between its own events.
class StreamReader {
  public:
    virtual ~StreamReader() = default;
    virtual void onRuns(std::uint32_t thread, std::span<const translation::RunRecord> runs) = 0;
    virtual void onEvent(std::uint32_t thread, const translation::EventRecord& event) = 0;
    virtual void onCall(std::uint32_t thread, const translation::CallRecord& call) = 0;
};

/// The streams in one probe. A stream is known by its address. ObservedThreads owns it, and the reader must
/// outlive it.
class ThreadStreams {
  public:
    /// Without a reader, the records are dropped.
    ThreadStreams(int pid, StreamReader* reader) : m_pid(pid), m_memory(pid), m_reader(reader) {}

    /// It reuses the stream of a thread that has ended.
    [[nodiscard]] Address open(std::uint32_t thread);
    void setThreadId(Address stream, int id) { at(stream).id = id; }
    void setWatch(Address stream, std::uint32_t number, translation::ThreadStream::Watch watch) const;
    /// The stream's thread is stopped. The others are read up to their latest events.
    void empty(Address stream);
    /// Call it at the end of the replay.
    void readAll();

  private:
    struct Stream {
        Address address = 0;
        std::uint32_t thread = 0;
        int id = 0;
        std::uint64_t position = 0; ///< of the first record that the reader has not got
        std::vector<translation::RunRecord> buffer = {};
        std::span<const translation::RunRecord> rest = {};
    };
    [[nodiscard]] Stream& at(Address stream);
    void write(Address address, const auto& value) const;
    void rewind(Stream& stream) const;
    void fetch(Stream& stream, bool isStopped) const;
    /// Hands on the runs up to the next event. Returns its ticket, or UINT64_MAX if there is none.
    std::uint64_t passRuns(Stream& stream);
    void passEvent(Stream& stream);
    /// Null stands for all streams.
    void read(const Stream* stopped);

    int m_pid;
    process::ProcessMemory m_memory;
    StreamReader* m_reader;
    std::vector<Stream> m_streams;
};

} // namespace stopline::races
