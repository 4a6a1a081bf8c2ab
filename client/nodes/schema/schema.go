// Package schema finds out what the messages between nodes say, whose .proto files are not ours.
//
//	s, err := schema.Compile(ctx, ".", "proto/raft.proto")  // or new(schema.Schema)
//	s.Ask(ctx, conn, methods)                    // what a node knows about their services
//	s.Text("/raft.Raft/Append", false, message)  // {"term":3,"entries":[{"key":1001}]}
//
// Without a description, fields have their numbers: {"1":3,"2":{"1":1001}}.
package schema

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/bufbuild/protocompile"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	reflection "google.golang.org/grpc/reflection/grpc_reflection_v1"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
)

// maxFiles bounds the files that a node may name for one service.
const maxFiles = 100

// Schema describes services. The zero value knows none. It is not for concurrent use.
type Schema struct {
	files []resolver
	// methods are those that were looked for; nil for an unknown one.
	methods map[string]protoreflect.MethodDescriptor
	asked   map[string]bool // services
	silent  bool            // the nodes offer no reflection
}

type resolver interface {
	FindDescriptorByName(protoreflect.FullName) (protoreflect.Descriptor, error)
}

// Compile reads .proto files below a directory. They may import each other by their paths from
// there, or from their own directories.
func Compile(ctx context.Context, dir string, names ...string) (*Schema, error) {
	s, paths := &Schema{}, []string{dir}
	for _, name := range names {
		paths = append(paths, filepath.Join(dir, filepath.Dir(name)))
	}
	c := protocompile.Compiler{Resolver: protocompile.WithStandardImports(&protocompile.SourceResolver{ImportPaths: paths})}
	for _, name := range names {
		files, err := c.Compile(ctx, filepath.ToSlash(name))
		if err != nil {
			return nil, fmt.Errorf("%s cannot be read: %w", name, err)
		}
		s.files = append(s.files, files.AsResolver())
	}
	return s, nil
}

// Clone returns a schema that knows the same files, for another goroutine. That of nil is nil.
func (s *Schema) Clone() *Schema {
	if s == nil {
		return nil
	}
	return &Schema{files: append([]resolver(nil), s.files...)}
}

// Ask asks a node by server reflection about the services of methods that are not known yet.
func (s *Schema) Ask(ctx context.Context, conn grpc.ClientConnInterface, methods []string) {
	for _, method := range methods {
		service, _, _ := strings.Cut(strings.TrimPrefix(method, "/"), "/")
		if s.silent || s.asked[service] || s.method(method) != nil {
			continue
		}
		if s.asked == nil {
			s.asked = map[string]bool{}
		}
		s.asked[service] = true
		files, err := reflect(ctx, conn, service)
		if s.silent = status.Code(err) == codes.Unimplemented; err == nil {
			s.files = append(s.files, files)
			clear(s.methods)
		}
	}
}

// reflect returns the files that describe a service.
func reflect(ctx context.Context, conn grpc.ClientConnInterface, service string) (files *protoregistry.Files, err error) {
	// Both versions have the same messages, and many servers offer only one.
	for _, version := range []string{"v1", "v1alpha"} {
		if files, err = reflectBy(ctx, conn, "/grpc.reflection."+version+".ServerReflection/ServerReflectionInfo", service); status.Code(err) != codes.Unimplemented {
			return files, err
		}
	}
	return nil, err
}

func reflectBy(ctx context.Context, conn grpc.ClientConnInterface, method, service string) (*protoregistry.Files, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := conn.NewStream(ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, method)
	if err != nil {
		return nil, err
	}
	var set descriptorpb.FileDescriptorSet
	known := map[string]bool{}
	request := &reflection.ServerReflectionRequest{MessageRequest: &reflection.ServerReflectionRequest_FileContainingSymbol{FileContainingSymbol: service}}
	for request != nil {
		if err := stream.SendMsg(request); err != nil {
			// The reason is what the node answers.
			return nil, stream.RecvMsg(new(reflection.ServerReflectionResponse))
		}
		var answer reflection.ServerReflectionResponse
		if err := stream.RecvMsg(&answer); err != nil {
			return nil, err
		}
		if e := answer.GetErrorResponse(); e != nil && len(set.File) == 0 {
			return nil, status.Error(codes.NotFound, e.GetErrorMessage())
		}
		for _, data := range answer.GetFileDescriptorResponse().GetFileDescriptorProto() {
			file := &descriptorpb.FileDescriptorProto{}
			if err := proto.Unmarshal(data, file); err != nil {
				return nil, err
			}
			if !known[file.GetName()] {
				known[file.GetName()] = true
				set.File = append(set.File, file)
			}
		}
		// Some servers send what a file imports, others have to be asked.
		request = nil
		for _, file := range set.File {
			for _, name := range file.GetDependency() {
				if request == nil && !known[name] && len(known) < maxFiles {
					known[name] = true // also if it is not sent
					request = &reflection.ServerReflectionRequest{MessageRequest: &reflection.ServerReflectionRequest_FileByFilename{FileByFilename: name}}
				}
			}
		}
	}
	return protodesc.FileOptions{AllowUnresolvable: true}.NewFiles(&set)
}

// method returns the description of a method, such as /raft.Raft/Append, or nil.
func (s *Schema) method(path string) protoreflect.MethodDescriptor {
	if m, known := s.methods[path]; known {
		return m
	}
	if s.methods == nil {
		s.methods = map[string]protoreflect.MethodDescriptor{}
	}
	s.methods[path] = nil
	service, name, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	for _, files := range s.files {
		d, err := files.FindDescriptorByName(protoreflect.FullName(service))
		if sd, ok := d.(protoreflect.ServiceDescriptor); err == nil && ok {
			if m := sd.Methods().ByName(protoreflect.Name(name)); m != nil {
				s.methods[path] = m
				break
			}
		}
	}
	return s.methods[path]
}
