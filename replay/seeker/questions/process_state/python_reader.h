#pragma once

#include "replay/seeker/questions/process_state/address_space.h"
#include "replay/seeker/questions/process_state/array_shape.h"
#include "tracelib/format/control/python_control.h"

namespace stopline::verify {

/// One object of CPython 3.9 or later, as far as its value goes.
struct PythonObject {
    struct Part {
        std::string name; ///< to append to the object's: "[3]", ".field"
        Address object = 0;
    };
    std::string type;
    std::string text = {};        ///< of a number or a string
    std::vector<Part> parts = {}; ///< of a container or an instance
    Range data = {};              ///< This and the next two members describe the elements of an array.
    std::vector<Axis> axes = {};
    std::optional<expression::NumberType> element = {};
};

/// The numbers of an array, which can be a view with gaps.
struct StridedArray {
    struct Dimension {
        std::int64_t length = 0;
        std::int64_t stride = 0; ///< It counts bytes.
    };
    Address data = 0;
    expression::NumberType element = {};
    std::vector<Dimension> dimensions = {};
};

/// Reads the objects and frames of a stopped interpreter. The memory must outlive it.
class PythonReader {
  public:
    PythonReader(ReadableMemory& space, const trace::PythonLayout& layout)
        : m_space(space), m_layout(layout) {}

    /// Modules, classes, functions and other objects of the interpreter have only their type.
    [[nodiscard]] PythonObject read(Address object);
    [[nodiscard]] std::string typeOf(Address object);
    /// Returns nothing unless the object is a real number, or an integer of at most 64 bits.
    [[nodiscard]] std::optional<expression::Number> numberAt(Address object);
    /// Returns nothing unless the object is an array of NumPy or of the module `array`, with plain numbers.
    [[nodiscard]] std::optional<StridedArray> arrayAt(Address object);
    /// Returns the variables of a module.
    [[nodiscard]] std::vector<PythonObject::Part> variablesOfModule(Address module);
    [[nodiscard]] std::string functionOf(Address frame);
    /// The frame belongs to the interpreter's own code, such as that for imports.
    [[nodiscard]] bool isFrozen(Address frame);
    [[nodiscard]] std::vector<PythonObject::Part> localsOf(Address frame);
    [[nodiscard]] Address globalsOf(Address frame);
    /// Returns the entries of a dictionary of variables.
    [[nodiscard]] std::vector<PythonObject::Part> variablesIn(Address dictionary);

  private:
    using Items = std::vector<std::pair<Address, Address>>;
    [[nodiscard]] std::uint64_t word(Address address) { return m_space.word(address); }
    [[nodiscard]] std::uint64_t fitting(Address items, std::uint64_t count, std::uint64_t itemBytes) const;
    [[nodiscard]] std::uint64_t flagsOf(Address object);
    [[nodiscard]] Address codeOf(Address frame);
    [[nodiscard]] std::string stringAt(Address object);
    [[nodiscard]] std::string integerAt(Address object);
    [[nodiscard]] Items itemsOf(Address keys, Address values);
    [[nodiscard]] Items itemsOf(Address dictionary);
    [[nodiscard]] Items attributesOf(Address object);
    void readArray(Address object, PythonObject& array);

    ReadableMemory& m_space;
    trace::PythonLayout m_layout;
};

} // namespace stopline::verify
