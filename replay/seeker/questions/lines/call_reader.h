#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/scan/tap_reader.h"
#include "replay/seeker/mechanisms/search/code_map.h"
#include "replay/seeker/questions/lines/statement_code.h"

namespace stopline::seek {

/// Records one call of a function, from taps at its entry, rows, stores, calls and returns. It lives for one
/// query. Add all functions before the replay starts.
class CallReader : public scan::TapReader {
  public:
    /// `tick` must outlive it.
    CallReader(ProgramImage& image, int checkpoint, const std::function<void()>& tick)
        : m_image(image), m_memory(checkpoint), m_tick(tick), m_statements(image) {}

    /// An instance of the function, or its rarely run part.
    void addFunction(const Function& function);
    /// Call it before addFunction(). These statements are listed even if they are inlined, or have no
    /// instruction.
    void listStatements(std::vector<Spot> starts);
    /// The call is the one after so many entries of this thread.
    void skipEntries(Address thread, std::uint64_t count) {
        m_wantedThread = thread;
        m_skipped = count;
    }
    /// Only entries with this stack pointer count.
    void requireFrame(Address sp) { m_wantedSp = sp; }
    /// The main thread has entered that frame before the replay.
    void resumeFrame() { m_frames = {m_wantedSp}; }

    [[nodiscard]] bool hasEnough() const override { return m_isOver; }
    [[nodiscard]] WalkedCall result() const;
    /// The thread stands before `code`, whose taps have not run yet. Empty unless the body begins there.
    [[nodiscard]] std::vector<NamedValue> argumentsAt(Address code,
                                                      const expression::ThreadView& thread) const;

  protected:
    enum class Role : std::uint8_t { Entry, Arguments, Row, Store, Call, BeforeCall, Return };
    /// The first term of each tap is the stack pointer.
    struct Point {
        Role role;
        Spot place;
        std::vector<SourceValue> values;
        std::string callee;
        WalkedLine* line;
        bool isStray = false;
        std::uint64_t count = 0;
        /// For a Store after a call, this is the site of its BeforeCall. Both tap the values, and then their
        /// addresses.
        std::optional<std::size_t> before = {};
        /// A BeforeCall keeps these until its call returns.
        std::vector<std::optional<std::uint64_t>> held = {};
    };

    /// These two evaluate in a stopped thread, in place of a tap.
    [[nodiscard]] static std::optional<std::uint64_t> bitsIn(const expression::ThreadView& thread,
                                                             const expression::Term& term);
    [[nodiscard]] static std::vector<NamedValue> valuesIn(const expression::ThreadView& thread,
                                                          const Point& point);

    [[nodiscard]] virtual bool listsCallees() const { return true; }
    [[nodiscard]] virtual std::vector<SourceValue> valuesOfRow(const Spot& /*place*/) { return {}; }
    /// A row, store or call of the call itself.
    virtual void record(const scan::Pass& pass, Point& point);
    /// For a Store after a call: its values that the call has changed. `terms` follow the stack pointer.
    [[nodiscard]] std::vector<NamedValue>
    changedByCall(const Point& point, const std::vector<std::optional<std::uint64_t>>& terms);
    /// Returns the values that a Store has assigned.
    [[nodiscard]] std::vector<NamedValue> assignedAt(const scan::Pass& pass, const Point& point);
    /// The entry comes first.
    [[nodiscard]] const std::vector<Point>& points() const { return m_points; }
    [[nodiscard]] StatementValues& statements() { return m_statements; }

  private:
    Point& addPoint(Role role, const Spot& place, std::vector<SourceValue> values = {}, bool isAfter = false,
                    const std::vector<expression::Term>& further = {});
    void add(Role role, Address code, std::vector<SourceValue> values = {});
    void addRow(Address code);
    void addCallee(const Spot& place, std::string name);
    void addArguments(const flow::Instruction& call);
    /// The stores and registers of an optimised function.
    void addAssignments(const Function& function, const expression::Scope& scope);
    /// For a store through the reference that a function has just returned.
    [[nodiscard]] std::vector<SourceValue> valuesThrough(const Function& accessor,
                                                         const flow::Instruction& store);
    void addStore(const flow::Instruction& store, const Function* returned);
    void onPass(const scan::Pass& pass) override;
    /// False unless the pass belongs to the call itself, and not to a recursive one.
    [[nodiscard]] bool followFrames(const scan::Pass& pass, Role role);

    ProgramImage& m_image;
    process::ProcessMemory m_memory;
    const std::function<void()>& m_tick;
    StatementValues m_statements;
    ShownLines m_shown{m_statements};
    CodeMap m_code;
    std::vector<Point> m_points; ///< by site
    std::vector<Spot> m_listed;
    std::uint64_t m_skipped = 0;
    std::optional<Address> m_wantedThread;
    Address m_wantedSp = 0;
    Address m_thread = 0;
    std::vector<Address> m_frames; ///< the stack pointers at the entries of the call and of its recursions
    bool m_isOver = false;
    WalkedCall m_call;
    std::map<std::pair<std::string, int>, WalkedLine> m_lines;
};

} // namespace stopline::seek
