#pragma once

#include "replay/seeker/mechanisms/scan/tap_reader.h"
#include "replay/seeker/mechanisms/search/code_map.h"
#include "replay/seeker/questions/lines/source_values.h"

namespace stopline::seek {

/// Records one call of a function, from taps at its entry, rows, stores, calls and returns.
class CallReader : public scan::TapReader {
  public:
    CallReader(ProgramImage& image, int checkpoint)
        : m_image(image), m_memory(checkpoint), m_statements(image) {}

    /// An instance of the function, or its rarely run part.
    void addFunction(const Function& function);
    /// Before addFunction(). These statements are listed even if they are inlined, or have no instruction.
    void listStatements(std::vector<Spot> starts) { m_listed = std::move(starts); }
    /// The call is the one after so many entries.
    void skipEntries(std::uint64_t count) { m_skipped = count; }
    /// Only entries with this stack pointer count.
    void requireFrame(Address sp) { m_wantedSp = sp; }
    /// The main thread has entered that frame before the replay.
    void resumeFrame() { m_frames = {m_wantedSp}; }

    [[nodiscard]] bool hasEnough() const override { return m_isOver; }
    [[nodiscard]] WalkedCall result() const;

  protected:
    enum class Role : std::uint8_t { Entry, Arguments, Row, Store, Call, Return };
    /// The first term of each tap is the stack pointer.
    struct Point {
        Role role;
        Spot place;
        std::vector<SourceValue> values;
        std::string callee;
        WalkedLine* line;
        bool isStray = false;
        std::uint64_t count = 0;
    };

    [[nodiscard]] virtual std::vector<SourceValue> valuesOfRow(Address /*code*/) { return {}; }
    /// For a store through the reference that a function has just returned.
    [[nodiscard]] virtual std::vector<SourceValue> valuesThrough(const Function& /*accessor*/,
                                                                 const flow::Instruction& /*store*/) {
        return {};
    }
    /// A row, store or call of the call itself.
    virtual void record(const scan::Pass& pass, Point& point);
    /// The entry comes first.
    [[nodiscard]] const std::vector<Point>& points() const { return m_points; }
    [[nodiscard]] StatementValues& statements() { return m_statements; }

  private:
    void add(Role role, Address code, std::vector<SourceValue> values = {}, std::string callee = {});
    void addStore(const flow::Instruction& store, const Function* returned);
    void onPass(const scan::Pass& pass) override;
    /// False unless the pass belongs to the call itself, and not to a recursive one.
    [[nodiscard]] bool followFrames(const scan::Pass& pass, Role role);

    ProgramImage& m_image;
    ProcessMemory m_memory;
    StatementValues m_statements;
    CodeMap m_code;
    std::vector<Point> m_points; ///< by site
    std::vector<Spot> m_listed;
    std::uint64_t m_skipped = 0;
    Address m_wantedSp = 0;
    Address m_thread = 0;
    std::vector<Address> m_frames; ///< the stack pointers at the entries of the call and of its recursions
    bool m_isOver = false;
    WalkedCall m_call;
    std::map<std::pair<std::string, int>, WalkedLine> m_lines;
};

} // namespace stopline::seek
