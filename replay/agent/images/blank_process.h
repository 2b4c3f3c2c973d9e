// A child without memory of its own, whose system calls the agent makes through ptrace.
#pragma once

#include "gdbmi/base/process/traced_thread.h"
#include "gdbmi/base/processor/registers.h"
#include "replay/protocol/checkpoint_image.h"

#include <array>
#include <span>
#include <sys/types.h>

namespace stopline::agent {

/// The child has executed the image's program without running an instruction of it, so /proc/PID/exe is right
/// for gdb and no privilege is needed. All members throw ImageError. The code that restores an image owns it.
class BlankProcess {
  public:
    using Word = processor::Word;

    /// `program` is the image's, or a copy of it.
    BlankProcess(const CheckpointImage& image, const std::string& program);
    /// Kills the child unless it has been started.
    ~BlankProcess();
    BlankProcess(const BlankProcess&) = delete;
    BlankProcess& operator=(const BlankProcess&) = delete;

    /// Returns -errno on failure.
    long tryCall(long number, const std::array<Word, 6>& arguments);
    /// `failure` is the text of the error.
    Word call(const std::string& failure, long number, const std::array<Word, 6>& arguments);
    /// Copies at most a page into the child, and returns its address. The next call overwrites it.
    Word pass(std::string_view bytes);
    [[nodiscard]] Word passedAddress() const { return m_scratch + machine::pageBytes(); }
    /// As pass(), but the bytes stay in the started process.
    Word keep(std::string_view bytes);
    void read(Word address, std::span<std::byte> bytes) const;
    void write(Word address, std::string_view bytes) const;
    /// Lets the child run with all signals blocked, and returns it.
    pid_t start(const trace::ImageEntry& entry, Word argument);

    /// Calls a function of the child. Nothing if that crashes, or does not return within seconds.
    std::optional<Word> callFunction(const trace::ImageEntry& entry, Word argument);
    /// Returns a new thread, which is traced and has run no instruction. `joinWord` may be 0.
    pid_t addThread(Word joinWord);
    [[nodiscard]] pid_t pid() const { return m_pid; }
    /// Frees the memory of pass(). No system call may follow.
    void removeScratch();
    /// Stops it again before its next instruction. Inside a system call, a kernel can ignore a tracer's write
    /// to one of the registers.
    void leaveSystemCall();
    /// Lets go of all threads, which stay stopped as by SIGSTOP, and returns the child.
    pid_t leaveStopped();

  private:
    void execute(const ImageProcess& process, const std::string& program);
    void clearMemory(const CheckpointImage& image);
    [[nodiscard]] process::TracedThread mainThread() const { return process::TracedThread(m_pid); }
    void readRegisters();
    void writeRegisters() const;
    void awaitStop(int signal);
    void end();

    pid_t m_pid = 0;
    std::vector<pid_t> m_threads; ///< The threads other than the main one.
    processor::Registers m_registers;
    Word m_instruction = 0;
    Word m_scratch = 0; ///< a page for that instruction, and one for pass(). The room for keep() follows them
    Word m_keptBytes = 0;
};

} // namespace stopline::agent
