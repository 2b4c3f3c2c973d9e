#include "replay/seeker/mechanisms/condition/stub.h"

#include "gdbmi/base/processor/processor.h"
#include "replay/seeker/mechanisms/condition/x86_64/displaced_code.h"
#include "replay/seeker/mechanisms/translation/x86_64/term_writer.h"

namespace stopline::condition {

namespace {

using enum translation::Register;

/// Below the red zone come the flags, and then a StubFrame.
class StubWriter {
  public:
    StubWriter(const Site& site, const expression::Term& condition, Address origin)
        : m_site(site.address), m_displaced(site), m_condition(condition.truth()), m_out(origin),
          m_frame(translation::StubFrame::kTemporaries +
                  translation::TermWriter::temporaryBytes(m_condition)),
          m_saved(translation::TermWriter::usesVectors(m_condition) ? Saved::Vectors : Saved::General) {}

    Stub write(Address counter) {
        using translation::Assembler;
        const Address origin = m_out.here();
        enter();
        m_stub.evaluation.first = m_out.here();
        m_writer.write(m_condition);
        m_out.withRegisters({0x85}, Rax, Rax);
        const Address holds = m_out.jump({0x0f, 0x85}); // jnz
        m_stub.evaluation.second = m_out.here();
        leave(false);
        m_displaced.copyTo(m_out, m_stub.stages, false);

        m_out.aim(holds, m_out.here());
        Address usedUp = 0;
        if (counter != 0) {
            decrement(counter);
            usedUp = m_out.jump({0x0f, 0x88}); // js
            leave(true);
            m_displaced.copyTo(m_out, m_stub.stages, true);
        }
        for (const Address failure : m_writer.failures()) {
            m_out.aim(failure, m_out.here());
        }
        if (counter != 0) { // so that every thread at the trap has counted
            decrement(counter);
            m_out.aim(usedUp, m_out.here());
        }
        leave(counter != 0);
        begin(0, Saved::Nothing, counter != 0);
        m_stub.trap = m_out.here();
        m_out.emit({Assembler::kTrap, 0x90}); // after the trap, a thread is still in this stage
        m_displaced.copyTo(m_out, m_stub.stages, counter != 0);

        m_stub.end = m_displaced.end();
        m_stub.code = m_out.from(origin);
        m_stub.jump = char(Assembler::kJump) + distanceBytes(m_site + Assembler::kJumpBytes, origin);
        return m_stub;
    }

  private:
    using Saved = Stage::Saved;

    [[nodiscard]] std::int64_t stackBytes() const { return m_redZone + 8 + m_frame; }

    void begin(std::int64_t stack, Saved saved, bool counted = false) {
        m_stub.stages.push_back({m_out.here(), m_site, static_cast<std::uint64_t>(stack), saved, counted});
    }

    void enter() {
        begin(0, Saved::Nothing);
        m_out.moveStack(-m_redZone);
        begin(m_redZone, Saved::Nothing);
        m_out.emit({0x9c}); // pushfq
        begin(m_redZone + 8, Saved::Nothing);
        m_out.moveStack(-m_frame);
        begin(stackBytes(), Saved::Nothing);
        m_writer.save(m_saved == Saved::Vectors);
        begin(stackBytes(), m_saved);
        if (m_saved == Saved::Vectors) {
            m_writer.maskExceptions();
        }
    }

    void decrement(Address counter) {
        begin(stackBytes(), m_saved);
        m_out.set(Rax, counter);
        m_out.emit({0xf0, 0x48, 0xff, 0x08}); // lock dec qword [rax]
        begin(stackBytes(), m_saved, true);
    }

    void leave(bool counted) {
        begin(stackBytes(), m_saved, counted);
        m_writer.restore(m_saved == Saved::Vectors);
        m_out.moveStack(m_frame);
        begin(m_redZone + 8, Saved::Flags, counted);
        m_out.emit({0x9d}); // popfq
        begin(m_redZone, Saved::Nothing, counted);
        m_out.moveStack(m_redZone);
    }

    const std::int64_t m_redZone = static_cast<std::int64_t>(processor::kRedZone);
    Address m_site;
    DisplacedCode m_displaced;
    expression::Term m_condition;
    translation::Assembler m_out;
    std::int64_t m_frame;
    Saved m_saved;
    translation::TermWriter m_writer{m_out, {Rsp}, stackBytes()};
    Stub m_stub;
};

} // namespace

Stub writeStub(const Site& site, const expression::Term& condition, Address origin, Address counter) {
    return StubWriter(site, condition, origin).write(counter);
}

} // namespace stopline::condition
