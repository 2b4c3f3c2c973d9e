#pragma once

#include "gdbmi/source/source_file.h"
#include "replay/protocol/question_protocol.h"
#include "replay/seeker/mechanisms/expression/constructs.h"
#include "replay/seeker/mechanisms/expression/scope.h"
#include "replay/seeker/mechanisms/flow/instruction.h"
#include "replay/seeker/mechanisms/probe/program_image.h"

#include <map>

namespace stopline::seek {

/// A number, pointer or flag that the source names.
struct SourceValue {
    enum class Style : std::uint8_t { Number, Pointer, Bool, Logical };
    std::string name;
    expression::Term term;
    expression::Term address = expression::Term::optimisedOut();
    Style style = Style::Number;

    /// Nothing for an array, a structure or a call.
    [[nodiscard]] static std::optional<SourceValue> of(const std::string& text,
                                                       const expression::Scope& scope);
    [[nodiscard]] static Style styleOf(Dwarf_Die type, bool isFortran);
    [[nodiscard]] VisitValue shown(std::optional<std::uint64_t> bits) const;
};

/// The statements of the program's code, and the values that they name. It caches the scanned files, and the
/// references that it returns are valid as long as it lives.
class StatementValues {
  public:
    explicit StatementValues(ProgramImage& image) : m_image(image) {}

    /// The result includes the calls into which the code was inlined.
    [[nodiscard]] const debuginfo::CodeLine& lineAt(Address code);
    /// The spot has no moment.
    [[nodiscard]] Spot placeOf(Address code);
    /// Moves a place to the first line of its statement.
    [[nodiscard]] Spot startOf(Spot place);
    [[nodiscard]] std::optional<expression::Scope> scopeAt(Address code) const;
    /// The scope at `place.pc` of the function, inlined or not, that has the line.
    [[nodiscard]] std::optional<expression::Scope> scopeOf(const Spot& place);
    /// Returns the operands of the condition at a line, for the jump at `place.pc`.
    [[nodiscard]] std::vector<SourceValue> operandsOf(const Spot& place);
    /// The targets of all assignments in a line.
    [[nodiscard]] std::vector<std::string> targetsOf(const Spot& place);

    /// All statements that share the line count as one.
    [[nodiscard]] std::optional<source::Statement> statementOf(const Spot& place);
    [[nodiscard]] std::optional<source::Statement> statementAt(Address code) {
        return statementOf(placeOf(code));
    }
    /// The innermost one comes first.
    [[nodiscard]] const std::vector<expression::Construct>& constructsAround(const Spot& place);
    /// An OpenMP directive precedes the line.
    [[nodiscard]] bool followsDirective(const Spot& place);

  private:
    struct File {
        source::SourceFile scanned;
        std::vector<source::Statement> byLine = {};
        std::vector<source::Statement> single = {};
        std::map<int, std::vector<expression::Construct>> constructs = {};
    };
    [[nodiscard]] File& fileOf(const Spot& place);

    ProgramImage& m_image;
    std::map<Address, debuginfo::CodeLine> m_lines;
    std::map<std::string, File> m_files;
    std::map<const Function*, std::optional<expression::Scope>> m_entryScopes;
};

/// The address that an argument in memory has before its instruction.
[[nodiscard]] expression::Term addressTermOf(const flow::Argument& memory);

} // namespace stopline::seek
