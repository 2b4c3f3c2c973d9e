#pragma once

#include "gdbmi/agent/protocol/question_protocol.h"
#include "gdbmi/source/source_file.h"
#include "replay/seeker/mechanisms/expression/scope.h"
#include "replay/seeker/mechanisms/probe/program_image.h"

#include <list>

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

/// The statements of the program's code, and the values that they name.
class StatementValues {
  public:
    explicit StatementValues(ProgramImage& image) : m_image(image) {}

    /// Without a moment.
    [[nodiscard]] Spot placeOf(Address code) const;
    /// Where the statement of an instruction begins.
    [[nodiscard]] int firstLineOf(Address code);
    [[nodiscard]] std::optional<expression::Scope> scopeAt(Address code) const;
    /// Those of the condition that a jump belongs to.
    [[nodiscard]] std::vector<SourceValue> operandsOf(Address jump);
    /// The targets of all assignments in the line of an instruction.
    [[nodiscard]] std::vector<std::string> targetsOf(Address code);

    [[nodiscard]] std::optional<source::Statement> statementAt(Address code);

  private:
    ProgramImage& m_image;
    std::list<source::SourceFile> m_files;
    std::map<std::string, std::vector<source::Statement>> m_statements;
};

} // namespace stopline::seek
