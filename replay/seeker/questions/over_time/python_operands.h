// Reads the names of a Python expression from the interpreter's memory, and runs none of its code.
#pragma once

#include "replay/protocol/state_protocol.h"
#include "replay/seeker/mechanisms/expression/scope.h"
#include "replay/seeker/questions/process_state/python_reader.h"

namespace stopline::states {

/// Returns nothing unless the process runs Python.
[[nodiscard]] std::optional<trace::PythonLayout> pythonLayoutIn(verify::ReadableMemory& memory);

struct PythonFrameAt {
    seek::Address address = 0;
    std::string function;
};

/// Returns the frames of the main thread, outermost first, without those of the interpreter's own modules.
[[nodiscard]] std::vector<PythonFrameAt> pythonFramesIn(verify::ReadableMemory& memory,
                                                        const trace::PythonLayout& layout);

/// Compiles expressions for one frame at one moment. It replaces each variable, attribute and slice by a
/// given name of its scope. The memory must outlive it. All members throw Unsupported or NoValue.
class PythonOperands {
  public:
    PythonOperands(verify::ReadableMemory& memory, const trace::PythonLayout& layout, seek::Address frame);

    /// Returns true if the program has given the name of one of our functions a meaning of its own.
    [[nodiscard]] bool hides(const std::string& name);
    [[nodiscard]] expression::Term compile(const expression::Syntax& syntax);
    [[nodiscard]] expression::Elements compileElements(const expression::Syntax& syntax);
    /// The terms must be interpreted with this view, which is valid while this object exists.
    [[nodiscard]] expression::ThreadView view();
    /// Returns the origins of the slice that was compiled last.
    [[nodiscard]] const std::vector<SliceOrigin>& origins() const { return m_origins; }
    /// Returns the object that the name has in the frame or its module.
    [[nodiscard]] std::optional<seek::Address> variable(const std::string& name);

  private:
    /// An object, or else the numbers that some subscripts have selected.
    struct Value {
        seek::Address object = 0;
        verify::StridedArray numbers = {};
        std::vector<SliceOrigin> origins = {};
    };

    [[nodiscard]] std::int64_t integer(const expression::Syntax& syntax);
    [[nodiscard]] Value valueOf(const expression::Syntax& designator);
    [[nodiscard]] Value partOf(const Value& whole, const std::string& name);
    [[nodiscard]] Value subscripted(Value whole, std::span<const expression::Syntax> subscripts);
    /// Narrows one dimension to a range.
    void slice(Value& array, std::size_t dimension, const expression::Syntax& range);
    /// Gives a list or an array as its numbers.
    [[nodiscard]] Value asNumbers(Value value);
    [[nodiscard]] expression::Syntax give(expression::Elements elements);
    [[nodiscard]] expression::Elements elementsOf(const Value& value);
    [[nodiscard]] expression::Syntax rewrittenCall(expression::Syntax call);
    [[nodiscard]] expression::Syntax rewritten(expression::Syntax syntax);

    verify::ReadableMemory& m_memory;
    verify::PythonReader m_reader;
    std::vector<verify::PythonObject::Part> m_variables; ///< The local ones come first.
    expression::Scope m_scope = {};
    std::string m_listed; ///< It has the numbers of lists, which view() shows at an unused address.
    std::vector<SliceOrigin> m_origins;
};

} // namespace stopline::states
